package main

import (
	"fmt"
	"maps"
	"slices"

	"github.com/holdfast-gitops/holdfast/test/bench/stats"
)

// flat is the ratio of two quarters up to which a size does not grow.
const flat = 1.1

// growth returns a line for each size, with its means in the third and the last quarter of at least four readings.
func growth(readings []amounts) (lines []string) {
	quarter, end := len(readings)/4, len(readings)
	third, last := mean(readings[end-2*quarter:end-quarter]), mean(readings[end-quarter:])
	for _, name := range slices.Sorted(maps.Keys(last)) {
		ratio, verdict := last[name]/third[name], "flat"
		if !stats.Meets(ratio, flat) {
			verdict = "GROWS"
		}
		lines = append(lines, fmt.Sprintf("%s: %.1f, then %.1f, ratio %.2f (%s)", name, third[name], last[name], ratio, verdict))
	}
	return lines
}

func mean(readings []amounts) amounts {
	all := amounts{}
	for _, reading := range readings {
		all.add(reading, 1/float64(len(readings)))
	}
	return all
}
