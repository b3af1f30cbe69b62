package pull

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"strings"

	"helm.sh/helm/v4/pkg/registry"
)

var errArchiveURL = refusef("the index has no valid URL for it")

// fromIndex returns a chart of a Helm repository.
func (f fetch) fromIndex(ctx context.Context, at location, wanted version) ([]byte, error) {
	index, err := f.get(ctx, at.repository.JoinPath("index.yaml"), http.Header{})
	if err != nil {
		return nil, err
	}
	defer index.Close()
	offered, err := readIndex(index, at.name)
	if err != nil {
		return nil, err
	}
	chosen, ok := offered.find(wanted)
	if !ok {
		return nil, errNotFound
	}
	address, err := at.repository.Parse(chosen.URLs[0])
	if err != nil {
		return nil, errArchiveURL
	}
	switch address.Scheme {
	case "http", "https":
		// Some servers call a .tgz "Content-Encoding: gzip". Without this header, net/http would unpack it.
		asStored := http.Header{"Accept-Encoding": {"identity"}, "Accept": {"application/gzip,application/octet-stream,*/*"}}
		return f.indexed(chosen, wanted, func() (io.ReadCloser, error) { return f.get(ctx, address, asStored) })
	case registry.OCIScheme: // as in Bitnami's index
		path, tag := address.Path, chosen.Version
		if i := strings.IndexAny(path, ":@"); i >= 0 {
			path, tag = path[:i], path[i+1:]
		}
		moved, err := locate(Chart{Repository: address.Host + path})
		if err != nil {
			return nil, errArchiveURL
		}
		archive, err := f.fromRegistry(ctx, moved, version(tag))
		if err == nil && wanted.digest() != "" && !hasDigest(archive, wanted.digest()) {
			return nil, errOtherDigest
		}
		return archive, err
	}
	return nil, errArchiveURL
}

// get returns the content at an address. As in Helm, only the repository's own server gets the credentials.
func (f fetch) get(ctx context.Context, address *url.URL, header http.Header) (io.ReadCloser, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address.String(), http.NoBody)
	if err != nil {
		return nil, err
	}
	request.Header = header
	if f.access.Password != "" && originOf(address) == f.origin {
		request.SetBasicAuth(f.access.Username, f.access.Password)
	}
	response, err := f.client.Do(request)
	if err != nil {
		return nil, err
	}
	if response.StatusCode != http.StatusOK {
		response.Body.Close()
		return nil, causeOfStatus(response.Request.URL.Host, response.StatusCode)
	}
	return response.Body, nil
}
