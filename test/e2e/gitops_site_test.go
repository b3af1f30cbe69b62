package e2e

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/program/prerequisite"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// machine is where holdfast gitops runs: a home with a deploy key, and the address of a Git server over SSH.
type machine struct{ home, address string }

// emptyWorld puts a cluster without any kind of Flux or Holdfast in the place of the shared one, for an ordered container.
func emptyWorld(ctx context.Context) machine {
	GinkgoHelper()
	prerequisite.Command(GinkgoT(), "Git over OpenSSH", "sshd") // before the world, which takes longer
	ownWorld(ctx, cluster.Options{Empty: true})
	m := machine{home: GinkgoT().TempDir()}
	m.address = sshd(ctx, filepath.Join(m.home, "identity.pub"))
	host, port, err := net.SplitHostPort(m.address)
	Expect(err).NotTo(HaveOccurred())
	shellIn(ctx, m.home, "ssh-keygen -q -t ed25519 -N '' -f identity; ssh-keyscan -p "+port+" "+host+" >known_hosts")
	return m
}

func (m machine) url(repository string) string {
	GinkgoHelper()
	me, err := user.Current()
	Expect(err).NotTo(HaveOccurred())
	return fmt.Sprintf("ssh://%s@%s%s", me.Username, m.address, filepath.Join(world.Git.Dir(), repository+".git"))
}

// script returns a shell of the administrator. systemctl works on files there, and tells no running systemd.
func (m machine) script(ctx context.Context, text string) *exec.Cmd {
	GinkgoHelper()
	path, err := command()
	Expect(err).NotTo(HaveOccurred())
	cmd := exec.CommandContext(ctx, "sh", "-eu", "-c", text)
	cmd.Dir = m.home
	cmd.Env = []string{"PATH=" + filepath.Dir(path) + ":" + os.Getenv("PATH"), "HOME=" + m.home, "KUBECONFIG=" + world.Kubeconfig(cluster.Admin),
		"SYSTEMD_OFFLINE=1", "XDG_RUNTIME_DIR=" + m.home, "DBUS_SYSTEM_BUS_ADDRESS=unix:path=" + filepath.Join(m.home, "no-bus")}
	return cmd
}

// exits runs a script, expects an exit code, and returns all output.
func (m machine) exits(ctx context.Context, code int, format string, args ...any) string {
	GinkgoHelper()
	cmd := m.script(ctx, fmt.Sprintf(format, args...))
	out, _ := cmd.CombinedOutput()
	GinkgoWriter.Printf("$ %s\n%s", cmd.Args[3], out)
	Expect(cmd.ProcessState.ExitCode()).To(Equal(code), string(out))
	return string(out)
}

// site is a source, with a repository and a namespace of the same name.
type site struct {
	machine
	name string
}

// site bootstraps a repository whose folder has these files and a ConfigMap.
func (m machine) site(ctx context.Context, name, flags string, more map[string]string) site {
	GinkgoHelper()
	files := map[string]string{"apps/settings.yaml": scene.Settings(name, "info")}
	maps.Copy(files, more)
	Expect(world.Git.AddRepo(ctx, name, files)).To(Succeed())
	m.exits(ctx, 0, "holdfast gitops bootstrap %s --name %s/site --path apps --private-key-file identity --known-hosts-file known_hosts %s", m.url(name), name, flags)
	return site{m, name}
}

// gitops runs a verb on the source.
func (s site) gitops(ctx context.Context, code int, verb string) string {
	GinkgoHelper()
	return s.exits(ctx, code, "holdfast gitops %s %s/site", verb, s.name)
}

func (s site) run(ctx context.Context, code int) string {
	GinkgoHelper()
	return s.gitops(ctx, code, "reconcile --once")
}

func (s site) push(ctx context.Context, files map[string]string) string {
	GinkgoHelper()
	commit, err := world.Git.Commit(ctx, s.name, "main", bob, "Change", files)
	Expect(err).NotTo(HaveOccurred())
	return commit
}

func (s site) patch(ctx context.Context, spec string) {
	GinkgoHelper()
	kubectl(ctx, cluster.Admin, "-n", s.name, "patch", "gitopssource/site", "--type=merge", "-p", "spec: {"+spec+"}")
}

func (s site) source(ctx context.Context) (source v1alpha1.GitOpsSource) {
	GinkgoHelper()
	Expect(json.Unmarshal([]byte(kubectl(ctx, cluster.Admin, "-n", s.name, "get", "gitopssource/site", "-o", "json")), &source)).To(Succeed())
	return source
}

func (s site) level(ctx context.Context) string {
	GinkgoHelper()
	return fieldOf(ctx, s.name, "configmap/settings", "{.data.*}")
}

// versions returns uid and resourceVersion of the objects that a source has applied, and of the Secrets.
func (s site) versions(ctx context.Context) string {
	GinkgoHelper()
	return fieldOf(ctx, s.name, "cm,pvc,secrets,services", `{range .items[?(@.metadata.name!="kube-root-ca.crt")]}{.metadata.name} {.metadata.uid} {.metadata.resourceVersion}{"\n"}{end}`)
}

// blocks pushes files with a harmless change. It expects that a run says why, names the commit, and changes nothing.
func (s site) blocks(ctx context.Context, why string, files map[string]string) string {
	GinkgoHelper()
	By("blocked: " + why)
	before, spec, all := s.versions(ctx), s.source(ctx).Spec, map[string]string{"apps/settings.yaml": scene.Settings(s.name, fmt.Sprintf("beside-%x", sha256.Sum256([]byte(why))))}
	maps.Copy(all, files)
	commit := s.push(ctx, all)
	out := s.run(ctx, 1)
	Expect(out).To(And(ContainSubstring(why), ContainSubstring("commit "+commit+" is not applied")))
	Expect(s.versions(ctx)).To(Equal(before))
	Expect(s.source(ctx).Spec).To(Equal(spec))
	return out
}

// declared returns a document of a source of this repository. source has more fields of spec.source, and rest of spec.
func (s site) declared(name, source, rest string) string {
	return fmt.Sprintf("---\n{apiVersion: holdfast.dev/v1alpha1, kind: GitOpsSource, metadata: {name: %s},\n spec: {source: {url: %q, path: apps, secretRef: {name: site-git}, %s}, %s}}\n",
		name, s.url(s.name), source, rest)
}
