package binding

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// Published returns the source that a trigger's status has, or nil if it has none.
func Published(trigger v1alpha1.Trigger) *Source {
	s := trigger.Reported().Source
	if s == nil {
		return nil
	}
	return &Source{URL: s.URL, Branch: s.Branch, Path: s.Path, Paths: s.Paths, ValueFiles: s.ValueFiles, Destination: s.Destination}
}

// applied returns the folders that the applier applies as a whole.
func (s *Source) applied() []string {
	if len(s.Paths) == 0 && len(s.ValueFiles) == 0 {
		return []string{s.Path}
	}
	return s.Paths
}

// Folders returns the applied folders, and those of the values files.
func (s *Source) Folders() []string {
	all := slices.Clone(s.applied())
	for _, file := range s.ValueFiles {
		all = append(all, FolderOf(file))
	}
	return all
}

// Binds reports whether a GitTarget's folder is within an applied folder, or contains one of the values files.
func (s *Source) Binds(folder string) bool {
	return slices.ContainsFunc(s.applied(), func(applied string) bool { return Contains(applied, folder) }) ||
		slices.ContainsFunc(s.ValueFiles, func(file string) bool { return Contains(folder, FolderOf(file)) })
}

// Overlaps reports whether a GitTarget's folder binds, or contains an applied folder.
func (s *Source) Overlaps(folder string) bool {
	return s.Binds(folder) || slices.ContainsFunc(s.applied(), func(applied string) bool { return Contains(folder, applied) })
}

// explainFolders says which folders bind. The text has no subject.
func (s *Source) explainFolders() string {
	folders, files := strings.Join(s.applied(), " and "), strings.Join(s.ValueFiles, " and ")
	switch {
	case len(s.ValueFiles) == 0:
		return fmt.Sprintf("applies folder %s; make a GitTarget for that folder or a folder below it", folders)
	case len(s.Paths) == 0:
		return fmt.Sprintf("has its own values in %s; make a GitTarget for a folder that contains that file", files)
	}
	return fmt.Sprintf("applies folder %s, and has its own values in %s; make a GitTarget for that folder, a folder below it, or one that contains that file",
		folders, files)
}

// IsPattern reports whether the path of a values file stands for all files that match it.
func IsPattern(file string) bool { return strings.ContainsAny(file, "*?[") }

// FolderOf returns the innermost folder that has a file, or all files of a pattern.
func FolderOf(file string) string {
	folder := path.Dir(file)
	for IsPattern(folder) {
		folder = path.Dir(folder)
	}
	return folder
}
