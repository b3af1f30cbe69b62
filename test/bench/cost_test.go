package main

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestProcessorTimeIncludesTheKernelAndChildren(t *testing.T) {
	got, err := cpuIn("42 (a (b) c) S 1 42 42 0 -1 4194560 900 0 0 0 100 20 4 1 20 0 9 0 5000\n")
	if err != nil || got != 1.25 {
		t.Errorf("got %v and %v, want 1.25", got, err)
	}
	if _, err := cpuIn("42 (holder) S 1"); err == nil {
		t.Error("a line without times was accepted")
	}
}

func TestABurstIsNotIdleUse(t *testing.T) {
	readings := []amounts{
		{"kube-apiserver": 10, "holder": 1},
		{"kube-apiserver": 14, "holder": 1.25},
		{"kube-apiserver": 14.5, "holder": 3},
	}
	want := amounts{"kube-apiserver": 0.25, "holder": 0.125}
	if got := idleUse(readings, 2*time.Second); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

const apiServerScrape = `apiserver_request_total{code="200",dry_run="",resource="fluxtriggers",subresource="status",verb="APPLY"} 6
apiserver_request_total{code="409",dry_run="",resource="fluxtriggers",subresource="status",verb="APPLY"} 1
apiserver_request_total{code="200",dry_run="All",resource="configmaps",subresource="",verb="APPLY"} 2
apiserver_request_total{code="200",dry_run="",resource="configmaps",subresource="",verb="GET"} 3
apiserver_request_total{code="404",dry_run="",resource="configmaps",subresource="",verb="GET"} 1
apiserver_request_total{code="200",dry_run="",resource="configmaps",subresource="",verb="WATCH"} 9
apiserver_request_total{code="200",dry_run="",resource="leases",subresource="",verb="PUT"} 9
apiserver_request_total{code="200",dry_run="",resource="",subresource="/readyz",verb="GET"} 9
apiserver_request_terminations_total{code="504",resource="configmaps",subresource="",verb="GET"} 9
`

func TestACostNamesProgramsAndRequestsTheLargestFirst(t *testing.T) {
	metrics, err := parseMetrics(strings.NewReader(apiServerScrape))
	if err != nil {
		t.Fatal(err)
	}
	spent := cost{amounts{"holder": 0.5, "kube-apiserver": 2, "etcd": -0.01}, requestsIn(metrics)}
	want := []string{
		"held, CPU seconds: kube-apiserver 1.000, holder 0.250",
		"held, requests: APPLY fluxtriggers/status 3.0, GET configmaps 2.0, APPLY configmaps (dry run) 1.0, APPLY fluxtriggers/status (conflict) 0.5",
	}
	if got := spent.per(2).lines("held"); !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}
