package e2e

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/holdfast-gitops/holdfast/test/cluster"
)

// The places in which a story expects to find something.
const (
	inServer  = "the objects of the Git server"
	inJournal = "the files of gitmirror's data folders"
	inBackup  = "Secret holdfast-system/holdfast-journal"
)

// evidence has all that could be seen of Holdfast at some moments of a story, by place.
type evidence map[string][]byte

func (e evidence) add(place string, content []byte) {
	e[place] = append(append(e[place], content...), '\n')
}

// spellings returns a word as it is, in hex, and in base64 after each number of other bytes. The word must have only letters and
// digits, so that JSON, YAML and URLs leave it as it is.
func spellings(word string) []string {
	inHex := hex.EncodeToString([]byte(word))
	all := []string{word, inHex, strings.ToUpper(inHex)}
	for skipped := range 3 {
		groups := word[skipped:]
		groups = groups[:len(groups)/3*3]
		all = append(all, base64.StdEncoding.EncodeToString([]byte(groups)), base64.URLEncoding.EncodeToString([]byte(groups)))
	}
	return all
}

// placesOf returns the places that have a word in any spelling, or a spelling of that, as the data of a Secret is in base64 already.
func (e evidence) placesOf(word string) (places []string) {
	var needles []string
	for _, once := range spellings(word) {
		needles = append(needles, spellings(once)...)
	}
	slices.Sort(needles)
	needles = slices.Compact(needles)
	for _, place := range slices.Sorted(maps.Keys(e)) {
		if slices.ContainsFunc(needles, func(needle string) bool { return bytes.Contains(e[place], []byte(needle)) }) {
			places = append(places, place)
		}
	}
	return places
}

// collect adds what can be seen now. Each Secret is a place of its own.
func (e evidence) collect(ctx context.Context, gitmirrors *cluster.Gitmirrors, t sopsTeam) {
	GinkgoHelper()
	e.addRepositories(ctx, inServer, filepath.Join(world.Git.Dir(), t.Name+".git"))
	for _, replica := range gitmirrors.Replicas {
		if replica.Running() {
			e.addPage(ctx, replica.MetricsURL())
		}
		folder := filepath.Join(world.Dir, replica.Pod)
		e.addRepositories(ctx, "the Git objects of gitmirror's data folders", folder)
		eachFile(folder, func(_ string, content []byte) { e.add(inJournal, content) })
	}
	for _, path := range []string{"/", "/status", "/metrics"} {
		e.addPage(ctx, world.HolderStatusURL()+path)
	}
	e.addObjects(ctx)
	for _, command := range []string{"why secret/login", "why secret/login -o json", "status", "status -o json"} {
		e.addOutput(holdfast(ctx, cluster.Admin, append(strings.Fields(command), "-n", t.Name)...))
	}
}

// addLogs adds the logs of all programs of the world. They only grow, so a story reads them once.
func (e evidence) addLogs() {
	GinkgoHelper()
	eachFile(world.LogDir(), func(path string, content []byte) { e.add("the log "+filepath.Base(path), content) })
}

func (e evidence) addOutput(said spoken) { e.add("the output of holdfast", []byte(said.out+said.errs)) }

func (e evidence) addPage(ctx context.Context, url string) {
	GinkgoHelper()
	page, err := get(ctx, url)
	Expect(err).NotTo(HaveOccurred())
	e.add(url, page)
}

// addRepositories adds each object of each repository in a folder, also those that no branch has.
func (e evidence) addRepositories(ctx context.Context, place, folder string) {
	GinkgoHelper()
	eachFile(folder, func(path string, _ []byte) {
		repository := filepath.Dir(path)
		if _, err := os.Stat(filepath.Join(repository, "objects")); err != nil || filepath.Base(path) != "HEAD" {
			return
		}
		objects, err := exec.CommandContext(ctx, "git", "--git-dir="+repository, "cat-file", "--batch-all-objects", "--batch").Output()
		if _, gone := os.Stat(path); gone == nil { // gitmirror removes the repositories of earlier stories
			Expect(err).NotTo(HaveOccurred(), repository)
		}
		e.add(place, objects)
	})
}

// addObjects adds all objects of the cluster but the definitions of its kinds. Secrets are decoded and unzipped.
func (e evidence) addObjects(ctx context.Context) {
	GinkgoHelper()
	kinds := strings.Fields(kubectl(ctx, cluster.Admin, "api-resources", "--verbs=list", "-o", "name"))
	kinds = slices.DeleteFunc(kinds, func(kind string) bool {
		return kind == "secrets" || strings.HasPrefix(kind, "customresourcedefinitions")
	})
	e.add("the objects and Events of the cluster", []byte(kubectl(ctx, cluster.Admin, "get", strings.Join(kinds, ","), "-A", "-o", "json", "--show-managed-fields")))
	var secrets corev1.SecretList
	Expect(admin().List(ctx, &secrets)).To(Succeed())
	for _, secret := range secrets.Items {
		place := fmt.Sprintf("Secret %s/%s", secret.Namespace, secret.Name)
		e.add(place, []byte(secret.ObjectMeta.String()))
		for _, value := range secret.Data {
			e.add(place, unzipped(value))
		}
	}
}

// unzipped returns the content of a gzip file, and anything else as it is.
func unzipped(content []byte) []byte {
	GinkgoHelper()
	reader, err := gzip.NewReader(bytes.NewReader(content))
	if err != nil {
		return content
	}
	text, err := io.ReadAll(reader)
	Expect(err).NotTo(HaveOccurred())
	return text
}

// eachFile visits the files of a folder that a program may be changing.
func eachFile(folder string, visit func(path string, content []byte)) {
	GinkgoHelper()
	Expect(filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		var content []byte
		if err == nil && entry.Type().IsRegular() {
			if content, err = os.ReadFile(path); err == nil {
				visit(path, content)
			}
		}
		if os.IsNotExist(err) {
			return nil
		}
		return err
	})).To(Succeed())
}
