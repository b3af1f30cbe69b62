package timer

import (
	"fmt"
	"path/filepath"
	"strings"
)

// connectionVariables change how a run reaches the cluster or Git.
var connectionVariables = []string{"HTTPS_PROXY", "https_proxy", "HTTP_PROXY", "http_proxy", "ALL_PROXY", "all_proxy", "SSL_CERT_FILE", "SSL_CERT_DIR"}

// environmentWarnings returns what works in the user's shell and may fail in the unit, which gets none of the shell's variables. They
// have no value of a variable, because the URL of a proxy may have a password.
func (u units) environmentWarnings(o Options, getenv func(string) string) (warnings []string) {
	systemctl := "systemctl"
	if u.user {
		systemctl += " --user"
	}
	remedy := fmt.Sprintf("add lines Environment=NAME=VALUE with: %s edit %s.service", systemctl, filepath.Base(u.path))
	if o.ExecPlugin != "" {
		warnings = append(warnings, fmt.Sprintf("the kubeconfig runs %q to log in, and the timer's runs do not get PATH, HOME or other variables "+
			"from your shell. Use a kubeconfig with a token or a certificate, or %s", o.ExecPlugin, remedy))
	}
	var set []string
	for _, name := range connectionVariables {
		if getenv(name) != "" {
			set = append(set, name)
		}
	}
	if len(set) > 0 {
		warnings = append(warnings, fmt.Sprintf("your shell sets %s, and the timer's runs do not get that. If they need it, %s", strings.Join(set, ", "), remedy))
	}
	return warnings
}
