package layers

import (
	"fmt"
	"slices"
	"strings"
)

// ordered returns a breach for each import against Rules.Order, and for each folder that the order lacks.
func (r Rules) ordered(imported graph) (breaches []string) {
	for pkg, targets := range imported {
		part, folder := partAndFolder(pkg)
		order, hasOrder := r.Order[part]
		if !hasOrder || folder == "" {
			continue
		}
		place := slices.Index(order, folder)
		if place < 0 {
			breaches = append(breaches, fmt.Sprintf("%s: put a new package below the one that it serves, or add its folder to the order of %s", pkg, part))
			continue
		}
		for _, target := range slices.Compact(slices.Sorted(slices.Values(targets))) {
			own := strings.TrimPrefix(target, r.Module+"/")
			if targetPart, targetFolder := partAndFolder(own); targetPart == part && slices.Index(order, targetFolder) > place {
				breaches = append(breaches, fmt.Sprintf("%s imports %s: %s comes before %s in the order of %s", pkg, own, folder, targetFolder, part))
			}
		}
	}
	return breaches
}

// partAndFolder returns the first two elements of a path, such as gitmirror and apply for gitmirror/apply/run.
func partAndFolder(pkg string) (part, folder string) {
	part, rest, _ := strings.Cut(pkg, "/")
	folder, _, _ = strings.Cut(rest, "/")
	return part, folder
}
