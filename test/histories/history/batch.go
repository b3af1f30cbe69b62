package history

import (
	"cmp"
	"slices"
)

// Faults returns the actions of the history that stop a program which all teams share.
func (h History) Faults() []Action {
	var found []Action
	for _, step := range h.Steps {
		if slices.Contains(faults, step.Action) {
			found = append(found, step.Action)
		}
	}
	return found
}

func (h History) has(action Action) bool {
	return slices.ContainsFunc(h.Steps, func(s Step) bool { return s.Action == action })
}

// Batches groups the histories with faults. A batch has at most size histories with the same single fault, or one with several.
func Batches(histories []History, size int) [][]History {
	var batches [][]History
	byFault := map[Action][]History{}
	for _, h := range histories {
		found := h.Faults()
		switch {
		case len(found) == 1 && !h.has(ExpireToken): // the end of each fault is a meeting of the batch
			byFault[found[0]] = append(byFault[found[0]], h)
		case len(found) > 0:
			batches = append(batches, []History{h})
		}
	}
	for _, fault := range faults {
		batches = append(batches, split(byFault[fault], size)...)
	}
	return batches
}

// split returns as few batches as possible, of even sizes. In each, the calm histories come first, because they take longest.
func split(histories []History, size int) [][]History {
	batches := make([][]History, (len(histories)+size-1)/size)
	slices.SortStableFunc(histories, func(a, b History) int { return cmp.Compare(a.Pace, b.Pace) })
	for i, h := range histories {
		batches[i%len(batches)] = append(batches[i%len(batches)], h)
	}
	return batches
}

// GathersAt reports whether the history waits for its batch before the step with this index. A quick history does so one step
// before its fault, so that the fault still meets that step on its way.
func (h History) GathersAt(index int) bool {
	fault := slices.IndexFunc(h.Steps, func(s Step) bool { return slices.Contains(faults, s.Action) })
	if h.Pace == Quick && fault > 0 {
		return index == fault-1
	}
	return index == fault
}
