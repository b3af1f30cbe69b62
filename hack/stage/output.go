package main

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// causeLines is how many lines of one failure are printed.
const causeLines = 30

var (
	headline      = regexp.MustCompile(`^(== |story )`)
	passedPackage = regexp.MustCompile(`^ok\s`)
	passedStory   = regexp.MustCompile(`^story `)
	failedStory   = regexp.MustCompile(`• \[(FAILED|PANICKED|TIMEDOUT)\]`)
	// activity matches what says how far a build or a run of go test is.
	activity = regexp.MustCompile(`^(ok\s|\S+: (compiled|downloading|building|micromamba|another process) )`)
	// failure matches the first line of a failure, and detail the lines that belong to it.
	failure = regexp.MustCompile(`^(--- FAIL|panic: |fatal error: |\S+\.go:\d+:\d+: )`)
	detail  = regexp.MustCompile(`^\s`)
)

// output is what a stage has printed so far.
type output struct {
	lines []string
	open  string // the last line, until it ends
	// captured is true within the output of one of several processes, which Ginkgo indents.
	captured bool
}

// add takes further text, and returns the headlines that it completes.
func (o *output) add(text string) []string {
	lines := strings.Split(o.open+text, "\n")
	o.open = lines[len(lines)-1]
	var headlines []string
	for _, line := range lines[:len(lines)-1] {
		if strings.Contains(line, "Captured StdOut/StdErr Output") {
			o.captured = strings.HasSuffix(line, ">>")
			continue
		}
		if o.captured {
			line = strings.TrimPrefix(line, "  ")
		}
		o.lines = append(o.lines, line)
		if headline.MatchString(line) {
			headlines = append(headlines, line)
		}
	}
	return headlines
}

// progress says how many stories have ended, for each of which Ginkgo prints a dot. Before the first, it is the last activity.
func (o *output) progress() string {
	text := strings.Join(o.lines, "") + o.open
	dots, failed := strings.Count(text, "•"), len(failedStory.FindAllString(text, -1))
	if failed > 0 {
		return fmt.Sprintf("stories that have ended: %d; FAILED: %d", dots, failed)
	}
	if dots > 0 {
		return fmt.Sprintf("stories that have ended: %d", dots)
	}
	for _, line := range slices.Backward(o.lines) {
		if headline.MatchString(line) {
			break
		}
		if activity.MatchString(line) {
			return strings.Join(strings.Fields(line), " ")
		}
	}
	return "still compiling or running"
}

// sum says how many packages and stories have passed, as the end of a sentence.
func (o *output) sum() string {
	var packages, stories int
	for _, line := range o.lines {
		switch {
		case passedPackage.MatchString(line):
			packages++
		case passedStory.MatchString(line):
			stories++
		}
	}
	sum := ""
	if packages > 0 {
		sum += fmt.Sprintf("; packages passed: %d", packages)
	}
	if stories > 0 {
		sum += fmt.Sprintf("; stories passed: %d", stories)
	}
	return sum
}

// cause returns the failures of tests and of the compiler. If it finds none, it returns the end of the output.
func (o *output) cause() string {
	var cause []string
	for begin, line := range o.lines {
		if !failure.MatchString(line) {
			continue
		}
		end := begin + 1
		for end < len(o.lines) && detail.MatchString(o.lines[end]) {
			end++
		}
		cause = append(cause, shortened(o.lines[begin:end])...)
	}
	if cause == nil {
		cause = o.lines[max(0, len(o.lines)-causeLines):]
	}
	return strings.Join(cause, "\n")
}

// shortened leaves out the middle of a long failure.
func shortened(lines []string) []string {
	if len(lines) <= causeLines {
		return lines
	}
	return slices.Concat(lines[:causeLines/2], []string{"    …"}, lines[len(lines)-causeLines/2:])
}

// cpuByProgram sums up lines with a program and its CPU seconds, the largest first.
func cpuByProgram(records string) string {
	sums := map[string]float64{}
	for line := range strings.Lines(records) {
		var program string
		var seconds float64
		if _, err := fmt.Sscan(line, &program, &seconds); err == nil {
			sums[program] += seconds
		}
	}
	largestFirst := func(a, b string) int { return cmp.Compare(sums[b], sums[a]) }
	var parts []string
	for _, program := range slices.SortedFunc(maps.Keys(sums), largestFirst) {
		parts = append(parts, fmt.Sprintf("%s %.0f", program, sums[program]))
	}
	return strings.Join(parts, ", ")
}
