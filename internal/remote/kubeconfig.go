package remote

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// ErrKubeconfig means that a kubeconfig cannot be used.
var ErrKubeconfig = errors.New("the kubeconfig is refused")

// Kubeconfig returns the kubeconfig in the data of a Secret. Without a key, it looks where Flux and Cluster API have it.
func Kubeconfig(data map[string][]byte, key string) ([]byte, error) {
	keys := []string{key}
	if key == "" {
		keys = []string{"value", "value.yaml"}
	}
	for _, key := range keys {
		if text := data[key]; len(text) > 0 {
			return text, nil
		}
	}
	return nil, fmt.Errorf("%w: the Secret has no key %s", ErrKubeconfig, strings.Join(keys, " or "))
}

// current returns the part of a kubeconfig that its current context names. A single context is the current one.
func current(kubeconfig []byte) (*clientcmdapi.Config, error) {
	c, err := clientcmd.Load(kubeconfig)
	if err != nil { // it can quote a credential
		return nil, fmt.Errorf("%w: it is not a kubeconfig in YAML or JSON", ErrKubeconfig)
	}
	if c.CurrentContext == "" && len(c.Contexts) == 1 {
		for c.CurrentContext = range c.Contexts {
		}
	}
	if err := clientcmdapi.MinifyConfig(c); err != nil || len(c.Clusters) == 0 {
		return nil, fmt.Errorf("%w: its current-context must name a context, a cluster and a user that it has", ErrKubeconfig)
	}
	return c, nil
}

// Parts returns the cluster and the user of a kubeconfig's current context, whatever its credential is.
func Parts(kubeconfig []byte) (endpoint clientcmdapi.Cluster, user clientcmdapi.AuthInfo, _ error) {
	c, err := current(kubeconfig)
	if err != nil {
		return endpoint, user, err
	}
	named := c.Contexts[c.CurrentContext]
	return *c.Clusters[named.Cluster], *cmp.Or(c.AuthInfos[named.AuthInfo], &user), nil
}

// Join returns a kubeconfig with one context.
func Join(endpoint clientcmdapi.Cluster, user clientcmdapi.AuthInfo) []byte {
	const name = "holdfast"
	c := clientcmdapi.NewConfig()
	c.Clusters[name] = &endpoint
	c.AuthInfos[name] = &user
	c.Contexts[name] = &clientcmdapi.Context{Cluster: name, AuthInfo: name}
	c.CurrentContext = name
	text, _ := clientcmd.Write(*c) // Parse refuses an empty text
	return text
}

// Parse returns the configuration in a kubeconfig. It refuses by name each field that would run a program, read a file of this
// pod, or send the credential to an unverified server.
func Parse(kubeconfig []byte) (*rest.Config, error) {
	c, err := current(kubeconfig)
	if err != nil {
		return nil, err
	}
	context := c.Contexts[c.CurrentContext]
	cluster, user := c.Clusters[context.Cluster], c.AuthInfos[context.AuthInfo]
	if user == nil {
		return nil, fmt.Errorf("%w: its current context names no user", ErrKubeconfig)
	}
	const token, flatten = "use a token or a client certificate", "put the content in, with kubectl config view --minify --flatten"
	server, err := url.Parse(cluster.Server)
	for _, rule := range []struct {
		broken  bool
		message string
	}{
		{user.Exec != nil, "exec would run a program; " + token},
		{user.AuthProvider != nil, "auth-provider would run a plugin; " + token},
		{user.TokenFile != "", "tokenFile names a file; put the token into the field token"},
		{user.ClientCertificate != "", "client-certificate names a file; " + flatten},
		{user.ClientKey != "", "client-key names a file; " + flatten},
		{user.Token == "" && len(user.ClientCertificateData) == 0, "its user has no credential; " + token},
		{cluster.CertificateAuthority != "", "certificate-authority names a file; " + flatten},
		{cluster.InsecureSkipTLSVerify, "insecure-skip-tls-verify would give the credential to any server; set certificate-authority-data"},
		{err != nil || server.Scheme != "https" || server.Host == "" || server.User != nil, "server must be an https:// address without a user"},
	} {
		if rule.broken {
			return nil, fmt.Errorf("%w: %s", ErrKubeconfig, rule.message)
		}
	}
	config, err := clientcmd.NewNonInteractiveClientConfig(*c, c.CurrentContext, &clientcmd.ConfigOverrides{}, nil).ClientConfig()
	if err != nil { // it can quote the password of a proxy
		return nil, fmt.Errorf("%w: its fields do not fit together; try it with kubectl", ErrKubeconfig)
	}
	return config, nil
}
