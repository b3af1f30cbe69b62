package ui

import (
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// user has started a Server, and reads what it prints.
type user struct {
	t       *testing.T
	lines   chan string
	address string
}

func (c *cluster) start(namespace string, page Page, port uint16) *user {
	u := &user{t: c.t, lines: make(chan string, 100)}
	report := func(line string) { u.lines <- line }
	server := &Server{Config: c.config, Client: c, Namespace: namespace, Page: page, Ready: report, Report: report}
	ctx, cancel := context.WithTimeout(c.t.Context(), time.Minute)
	go func() {
		defer close(u.lines)
		if err := server.Run(ctx, port); err != nil {
			report("failed: " + err.Error())
		}
	}()
	c.t.Cleanup(func() {
		cancel()
		for line := range u.lines {
			c.t.Errorf("the server also printed %q", line)
		}
	})
	return u
}

// reads waits for a line that contains want.
func (u *user) reads(want string) {
	u.t.Helper()
	var seen []string
	for line := range u.lines {
		if strings.HasPrefix(line, "http://127.0.0.1:") {
			u.address = line
		}
		if strings.Contains(line, want) {
			return
		}
		seen = append(seen, line)
	}
	u.t.Fatalf("no line has %q: %q", want, seen)
}

// sees loads the page with a Host header of its own, which the holder must get unchanged.
func (u *user) sees(want string) {
	u.t.Helper()
	request, err := http.NewRequestWithContext(u.t.Context(), http.MethodGet, u.address, http.NoBody)
	if err != nil {
		u.t.Fatal(err)
	}
	request.Host = "name.example"
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		u.t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil || !strings.Contains(string(body), want) {
		u.t.Errorf("the page is %q, %v; want %q", body, err, want)
	}
}

func TestTheActingHolderOfTheWantedPageIsShown(t *testing.T) {
	for name, row := range map[string]struct {
		namespace, denied string
		page              Page
		pod, hint         string
	}{
		"Flux comes first":             {pod: "flux-c", hint: "holdfast ui --applier argocd"},
		"Argo CD by its flag":          {page: Page{Applier: ArgoCD}, pod: "argo", hint: "holdfast ui --applier flux --kube-provider edge"},
		"another cluster":              {page: Page{KubeProvider: "edge"}, pod: "remote", hint: "holdfast ui --applier flux"},
		"with rights in one namespace": {namespace: "argocd", denied: "leases", pod: "argo", hint: "http://127.0.0.1:"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.denied = row.denied
			c.run("argocd", "argo", true, besideArgoCD)
			c.run("clusters", "remote", true, forEdgeCluster)
			c.run("flux-system", "evicted", true, func(pod *corev1.Pod) { pod.Status.Phase = corev1.PodFailed })
			c.run("flux-system", "exporter", true, func(pod *corev1.Pod) { pod.Spec.InitContainers = nil })
			c.run("flux-system", "flux-a", false)
			c.run("flux-system", "flux-b", true)
			c.pods.Delete("flux-b")
			c.run("flux-system", "flux-c", true)
			u := c.start(row.namespace, row.page, 0)
			u.reads(row.hint)
			u.reads("Showing the page of the leading holder")
			u.sees(row.pod + " at name.example")
		})
	}
}

func TestThePageKeepsItsAddressAndItsApplierWhenThePodIsReplaced(t *testing.T) {
	c := newCluster(t)
	c.run("argocd", "argo", true, besideArgoCD)
	old := c.run("flux-system", "old", true)
	u := c.start("", Page{}, 0)
	u.reads("leading holder, in pod flux-system/old")
	c.kill(old)
	u.reads("Waiting for a holder")
	u.sees("No holder answers")
	c.run("flux-system", "new-a", false)
	elected := c.run("flux-system", "new-b", false)
	u.reads("flux-system/new-a, which stands by")
	u.sees("new-a")
	elected.acts.Store(true)
	u.reads("leading holder, in pod flux-system/new-b")
	u.sees("new-b")
}

func TestAStartThatFailsNamesTheCause(t *testing.T) {
	for want, row := range map[string]struct {
		namespace, denied string
		page              Page
		fault             func(*cluster, *runningPod)
	}{
		"no holder runs in this cluster":                 {fault: (*cluster).kill},
		"no holder runs in namespace shop":               {namespace: "shop"},
		"no holder was found for this controller":        {page: Page{Applier: ArgoCD}},
		"you may not list the Leases":                    {denied: "leases"},
		"you may not list pods in namespace flux-system": {denied: "pods"},
		"you may not create pods/portforward":            {denied: "portforward"},
		"forward a port to pod flux-system/a":            {fault: func(c *cluster, _ *runningPod) { c.pods.Clear() }},
		"the holder in pod flux-system/a does not serve": {fault: func(_ *cluster, pod *runningPod) { pod.holder.Close() }},
	} {
		t.Run(want, func(t *testing.T) {
			c := newCluster(t)
			c.denied = row.denied
			pod := c.run("flux-system", "a", true)
			if row.fault != nil {
				row.fault(c, pod)
			}
			c.start(row.namespace, row.page, 0).reads("failed: " + want)
		})
	}
}

func TestABusyPortNamesTheFlag(t *testing.T) {
	c := newCluster(t)
	busy := c.run("flux-system", "a", true).holder.Listener.Addr().(*net.TCPAddr).AddrPort().Port()
	c.start("", Page{}, busy).reads("cannot be used; choose another with --port")
}
