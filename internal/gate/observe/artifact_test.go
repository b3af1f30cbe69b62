package observe

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"github.com/fluxcd/pkg/apis/meta"
	"github.com/opencontainers/go-digest"
	"k8s.io/client-go/rest"
)

func TestABadArchiveIsRefused(t *testing.T) {
	for want, h := range map[string]tar.Header{
		`"../a" is outside`:     {Name: "../a"},
		`"/a" is outside`:       {Name: "/a"},
		`"a" is a link`:         {Name: "a", Typeflag: tar.TypeSymlink, Linkname: "b"},
		`with "a" it has more`:  {Name: "a", Size: 1 << 32},
		"gives another archive": {Name: "a"},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			compressed := gzip.NewWriter(w)
			if err := errors.Join(tar.NewWriter(compressed).WriteHeader(&h), compressed.Close()); err != nil {
				t.Error(err)
			}
		}))
		if _, err := download(t.Context(), &meta.Artifact{URL: server.URL, Digest: digest.FromString("other").String()}); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("want %s: %v", want, err)
		}
		server.Close()
	}
}

func TestASilentServerIsNamed(t *testing.T) {
	ctx, giveUp := context.WithCancel(t.Context())
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		giveUp()
		<-r.Context().Done()
	}))
	defer server.Close()
	if _, err := download(ctx, &meta.Artifact{URL: server.URL, Digest: digest.FromString("").String()}); !strings.Contains(fmt.Sprint(err), server.URL) {
		t.Error(err)
	}
}

func TestTheDefaultAccountIsImpersonatedAndMustBeKnown(t *testing.T) {
	users := make(chan string, 1)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { users <- r.Header.Get("Impersonate-User") }))
	defer server.Close()
	f, k := &Flux{Config: &rest.Config{Host: server.URL}}, &kustomizev1.Kustomization{}
	if _, err := f.connectAs(t.Context(), k); err == nil {
		t.Error("it plans as an unknown identity")
	}
	k.Namespace, f.DefaultAccount = "shop", new("tenant")
	c, err := f.connectAs(t.Context(), k)
	if err != nil {
		t.Fatal(err)
	}
	if _, _ = c.discovery.ServerVersion(); <-users != "system:serviceaccount:shop:tenant" {
		t.Error("it plans as another identity")
	}
}
