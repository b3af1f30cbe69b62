package main

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// cost is what the programs of a world have spent.
type cost struct {
	cpu      amounts // seconds, by program
	requests amounts // to the API server, by verb and resource
}

// amounts are numbers by name.
type amounts map[string]float64

// add adds factor times other to a.
func (a amounts) add(other amounts, factor float64) {
	for name, amount := range other {
		a[name] += factor * amount
	}
}

func (a amounts) total() (total float64) {
	for _, amount := range a {
		total += amount
	}
	return total
}

// list returns the amounts that are at least least, the largest first. format gets a name and its amount.
func (a amounts) list(format string, least float64) string {
	names := slices.SortedFunc(maps.Keys(a), func(x, y string) int {
		return cmp.Or(cmp.Compare(a[y], a[x]), cmp.Compare(x, y))
	})
	var parts []string
	for _, name := range names {
		if a[name] >= least {
			parts = append(parts, fmt.Sprintf(format, name, a[name]))
		}
	}
	return cmp.Or(strings.Join(parts, ", "), "none")
}

// idleUse returns the cores that each program used in its calmest span. The readings are processor times, a span apart. A mean
// would count one garbage collection as steady use, and a long turn would then lose most of its cost.
func idleUse(readings []amounts, span time.Duration) amounts {
	idle := amounts{}
	for name := range readings[0] {
		var used []float64
		for i, reading := range readings[1:] {
			used = append(used, reading[name]-readings[i][name])
		}
		idle[name] = slices.Min(used) / span.Seconds()
	}
	return idle
}

func sum(costs []cost) cost {
	all := cost{amounts{}, amounts{}}
	for _, c := range costs {
		all.cpu.add(c.cpu, 1)
		all.requests.add(c.requests, 1)
	}
	return all
}

// per returns the share of one among n.
func (c cost) per(n int) cost {
	share := cost{amounts{}, amounts{}}
	share.cpu.add(c.cpu, 1/float64(n))
	share.requests.add(c.requests, 1/float64(n))
	return share
}

// total returns the processor time of all programs.
func (c cost) total() time.Duration { return seconds(c.cpu.total()) }

func seconds(s float64) time.Duration { return time.Duration(max(s, 0) * float64(time.Second)) }

// lines returns the cost as details of a row.
func (c cost) lines(of string) []string {
	return []string{
		of + ", CPU seconds: " + c.cpu.list("%s %.3f", 0.0005),
		of + ", requests: " + c.requests.list("%s %.1f", 0.05),
	}
}

// ticksPerSecond is the unit of the times in /proc on Linux.
const ticksPerSecond = 100

// cpuIn returns the seconds of processor time in a process's /proc/PID/stat, with those of the children that it has waited for.
func cpuIn(stat string) (float64, error) {
	const utime, cstime = 11, 14 // counted from the field after the program's name, which may have spaces
	fields := strings.Fields(stat[strings.LastIndexByte(stat, ')')+1:])
	if len(fields) <= cstime {
		return 0, fmt.Errorf("no times in %q", stat)
	}
	ticks := 0
	for _, field := range fields[utime : cstime+1] {
		n, err := strconv.Atoi(field)
		if err != nil {
			return 0, err
		}
		ticks += n
	}
	return float64(ticks) / ticksPerSecond, nil
}

var metricLabel = regexp.MustCompile(`(\w+)="([^"]*)"`)

// requestsIn returns the requests that the API server's metrics count, without watches, Leases and discovery.
func requestsIn(metrics samples) amounts {
	requests := amounts{}
	for series, count := range metrics {
		if !strings.HasPrefix(series, "apiserver_request_total{") {
			continue
		}
		labels := map[string]string{}
		for _, match := range metricLabel.FindAllStringSubmatch(series, -1) {
			labels[match[1]] = match[2]
		}
		if labels["verb"] == "WATCH" || labels["resource"] == "" || labels["resource"] == "leases" {
			continue
		}
		name := strings.TrimSuffix(labels["verb"]+" "+labels["resource"]+"/"+labels["subresource"], "/")
		if labels["dry_run"] != "" {
			name += " (dry run)"
		}
		if labels["code"] == "409" {
			name += " (conflict)"
		}
		requests[name] += count
	}
	return requests
}
