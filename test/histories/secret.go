package main

import (
	"context"
	"encoding/base64"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/histories/history"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// In the layout Secret, settings is a Secret in a SOPS file. The test reads and writes that file with the program sops, and with a
// key that neither Flux nor gitmirror has. So each commit of a history must have a valid MAC.

const secretFile = "apps/settings.yaml"

// encryptSettings makes an encrypted Secret of the ConfigMap settings of a plain layout.
func (s *site) encryptSettings(ctx context.Context, options *scene.Options) (err error) {
	if options.SOPS, err = s.sops(); err != nil {
		return err
	}
	files := options.Files
	files["apps/web.yaml"] = strings.Replace(files["apps/web.yaml"], "configMapRef", "secretRef", 1)
	secret := strings.NewReplacer("ConfigMap", "Secret", "\ndata:", "\nstringData:").Replace(files[secretFile])
	files[secretFile], err = options.SOPS.Encrypt(ctx, secretFile, secret)
	return err
}

func (t *team) isEncrypted(file string) bool { return t.SOPS != nil && file == secretFile }

// adoptWithSecrets runs holdfast with the arguments of an adoption. It adds the age key if the team has a SOPS file.
func (t *team) adoptWithSecrets(ctx context.Context, args []string) error {
	if t.SOPS == nil {
		return t.holdfast(ctx, cluster.Admin, args...)
	}
	if err := t.AllowSecrets(ctx, t.home().Namespace); err != nil {
		return err
	}
	if err := t.holdfast(ctx, cluster.Admin, append(args, "--age-key", scene.AgeKey)...); err != nil {
		return err
	}
	return t.AwaitSecretsMirrored(ctx, t.home())
}

// secretPatch returns the patch that makes a change of a key in a Secret.
func secretPatch(c history.Change) string {
	return keyEdit(strings.TrimPrefix(c.Field, "data."), base64.StdEncoding.EncodeToString([]byte(c.Value))).patch
}

// replaceEncrypted replaces values in a SOPS file of the clone, as a colleague does with sops.
func (t *team) replaceEncrypted(ctx context.Context, file string, pattern *regexp.Regexp, replacement string) error {
	path := filepath.Join(t.clone(), file)
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	text := string(content)
	plain, err := t.SOPS.Decrypt(ctx, file, text)
	if err != nil {
		return err
	}
	var secret corev1.Secret
	if err := yaml.Unmarshal([]byte(plain), &secret); err != nil {
		return err
	}
	for key, old := range secret.StringData {
		if value := pattern.ReplaceAllString(old, replacement); value != old {
			if text, err = t.SOPS.Set(ctx, file, text, key, value); err != nil {
				return err
			}
		}
	}
	return os.WriteFile(path, []byte(text), 0o600)
}
