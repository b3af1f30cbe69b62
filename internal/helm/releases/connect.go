package releases

import (
	"log/slog"

	"helm.sh/helm/v4/pkg/action"
	"helm.sh/helm/v4/pkg/kube"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// FieldManager is the field manager of a release's objects.
const FieldManager = "helm"

// Connect returns the client of one release, which need not exist.
func Connect(config *rest.Config, name types.NamespacedName) (*Client, error) {
	// The default is the program's name. The helm command would then meet a conflict in each field that it changes.
	kube.ManagedFieldsManager = FieldManager
	c := &Client{name: name, config: quietConfiguration()}
	return c, c.config.Init(connection{config, name.Namespace}, name.Namespace, "secret")
}

// quietConfiguration drops Helm's log, which repeats the errors that Helm returns.
func quietConfiguration() *action.Configuration {
	return action.NewConfiguration(action.ConfigurationSetLogger(slog.DiscardHandler))
}

// connection gives Helm its clients. It keeps no discovery between calls, because a hook can have a kind that its release has just created.
type connection struct {
	config    *rest.Config
	namespace string
}

func (c connection) ToRESTConfig() (*rest.Config, error) { return rest.CopyConfig(c.config), nil }

func (c connection) ToDiscoveryClient() (discovery.CachedDiscoveryInterface, error) {
	server, err := discovery.NewDiscoveryClientForConfig(c.config)
	if err != nil {
		return nil, err
	}
	return memory.NewMemCacheClient(server), nil
}

func (c connection) ToRESTMapper() (meta.RESTMapper, error) {
	server, err := c.ToDiscoveryClient()
	if err != nil {
		return nil, err
	}
	return restmapper.NewDeferredDiscoveryRESTMapper(server), nil
}

// ToRawKubeConfigLoader has only the namespace, which is all that Helm asks it for.
func (c connection) ToRawKubeConfigLoader() clientcmd.ClientConfig {
	return clientcmd.NewDefaultClientConfig(clientcmdapi.Config{}, &clientcmd.ConfigOverrides{Context: clientcmdapi.Context{Namespace: c.namespace}})
}
