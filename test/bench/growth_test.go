package main

import (
	"slices"
	"testing"
)

func TestOnlyTheSecondHalfSaysWhetherASizeGrows(t *testing.T) {
	for _, row := range []struct {
		rule  string
		sizes []float64
		want  string
	}{
		{"it has grown early", []float64{1, 5, 10, 10}, "heap: 10.0, then 10.0, ratio 1.00 (flat)"},
		{"it grows all the time", []float64{1, 2, 3, 4, 5, 6, 7, 8}, "heap: 5.5, then 7.5, ratio 1.36 (GROWS)"},
		{"it goes up and down", []float64{1, 1, 1, 1, 8, 12, 12, 8}, "heap: 10.0, then 10.0, ratio 1.00 (flat)"},
	} {
		var readings []amounts
		for _, size := range row.sizes {
			readings = append(readings, amounts{"heap": size})
		}
		if got := growth(readings); !slices.Equal(got, []string{row.want}) {
			t.Errorf("%s: got %q, want %q", row.rule, got, row.want)
		}
	}
}
