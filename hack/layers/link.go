package layers

import (
	"fmt"
	"strings"
)

// graph has the import paths of each package, by its folder.
type graph map[string][]string

// linked returns a breach for each program that reaches what it may not link.
func (r Rules) linked(imported graph) []string {
	var breaches []string
	for program, forbidden := range r.MayNotLink {
		if chain := r.chain(imported, program, forbidden, map[string]bool{}); chain != "" {
			breaches = append(breaches, fmt.Sprintf("%s may not link %s: %s", program, forbidden, chain))
		}
	}
	return breaches
}

// chain returns the imports that lead from a folder to the forbidden path, or "" if none do.
func (r Rules) chain(imported graph, folder, forbidden string, visited map[string]bool) string {
	visited[folder] = true
	for _, target := range imported[folder] {
		if under(target, forbidden) {
			return folder + " imports " + target
		}
		own, isOwn := strings.CutPrefix(target, r.Module+"/")
		if !isOwn || visited[own] {
			continue
		}
		if rest := r.chain(imported, own, forbidden, visited); rest != "" {
			return folder + " imports " + rest
		}
	}
	return ""
}
