package chart

import "testing"

// Helm packs only the chart's folder, so the licence must be in it.
func TestTheChartHasTheLicenceOfTheProject(t *testing.T) {
	if readText(t, chartDir, "LICENSE") != readText(t, chartDir, "..", "..", "LICENSE") {
		t.Error("charts/holdfast/LICENSE differs from LICENSE; copy it again")
	}
}
