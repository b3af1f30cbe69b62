package sopsfile

import (
	"bytes"
	"encoding/base64"
	"errors"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
	"github.com/getsops/sops/v3"
	"github.com/getsops/sops/v3/aes"
	sopsage "github.com/getsops/sops/v3/age"
	"github.com/pmezard/go-difflib/difflib"

	"github.com/holdfast-gitops/holdfast/internal/object/mask"
)

// keys are those of a test. Each file is encrypted for gitmirror and for alice, and sops opens the results with alice's key.
type keys struct {
	*testing.T
	*Keyring
	recipients []string
}

func newKeys(t *testing.T) keys {
	t.Helper()
	own, errOwn := age.GenerateX25519Identity()
	alice, errAlice := age.GenerateX25519Identity()
	masks, errMasks := mask.NewKey(bytes.Repeat([]byte{1}, mask.KeyBytes))
	if err := errors.Join(errOwn, errAlice, errMasks); err != nil {
		t.Fatal(err)
	}
	ring, err := NewKeyring(masks, map[string][]byte{"a.agekey": []byte("# created: today\n" + own.String() + "\n")})
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv(sopsage.SopsAgeKeyEnv, alice.String())
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	return keys{t, ring, []string{alice.Recipient().String(), own.Recipient().String()}}
}

func (k keys) must(err error) {
	k.Helper()
	if err != nil {
		k.Fatal(err)
	}
}

// onlyValues is the rule that Flux's guide has.
func onlyValues(m *sops.Metadata) { m.EncryptedRegex = "^(data|stringData)$" }

// encrypted returns what `sops encrypt` makes of a plain file. rules may change its settings.
func (k keys) encrypted(store sops.Store, plain string, rules ...func(*sops.Metadata)) string {
	k.Helper()
	branches, err := store.LoadPlainFile([]byte(plain))
	k.must(err)
	tree := sops.Tree{Branches: branches, Metadata: sops.Metadata{Version: "3.13.2", KeyGroups: []sops.KeyGroup{nil}}}
	for _, recipient := range k.recipients {
		key, err := sopsage.MasterKeyFromRecipient(recipient)
		k.must(err)
		tree.Metadata.KeyGroups[0] = append(tree.Metadata.KeyGroups[0], key)
	}
	for _, rule := range rules {
		rule(&tree.Metadata)
	}
	dataKey, errs := tree.GenerateDataKey()
	k.must(errors.Join(errs...))
	mac, err := tree.Encrypt(dataKey, aes.NewCipher())
	k.must(err)
	tree.Metadata.LastModified = time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	tree.Metadata.MessageAuthenticationCode, err = aes.NewCipher().Encrypt(mac, dataKey, tree.Metadata.LastModified.Format(time.RFC3339))
	k.must(err)
	file, err := store.EmitEncryptedFile(tree)
	k.must(err)
	return string(file)
}

// shown returns what `sops decrypt` shows to alice. It fails if the MAC is wrong.
func (k keys) shown(store sops.Store, file string) string {
	k.Helper()
	tree, err := store.LoadEncryptedFile([]byte(file))
	k.must(err)
	dataKey, err := tree.Metadata.GetDataKey()
	k.must(err)
	mac, err := tree.Decrypt(dataKey, aes.NewCipher())
	k.must(err)
	stored, err := aes.NewCipher().Decrypt(tree.Metadata.MessageAuthenticationCode, dataKey, tree.Metadata.LastModified.Format(time.RFC3339))
	if err != nil || stored != mac {
		k.Fatalf("the MAC is wrong: %v\n%s", err, file)
	}
	plain, err := store.EmitPlainFile(tree.Branches)
	k.must(err)
	return string(plain)
}

// formatted returns a plain file as sops prints it.
func (k keys) formatted(store sops.Store, plain string) string {
	k.Helper()
	branches, err := store.LoadPlainFile([]byte(plain))
	k.must(err)
	text, err := store.EmitPlainFile(branches)
	k.must(err)
	return string(text)
}

// masked returns a value as the data of a masked Secret has it.
func (k keys) masked(value string) string {
	return base64.StdEncoding.EncodeToString([]byte(k.masks.Mask([]byte(value))))
}

// changedLines returns how many lines git diff shows as changed, added or removed.
func changedLines(before, after string) (count int) {
	for _, op := range difflib.NewMatcher(strings.Split(before, "\n"), strings.Split(after, "\n")).GetOpCodes() {
		if op.Tag != 'e' {
			count += max(op.I2-op.I1, op.J2-op.J1)
		}
	}
	return count
}

// secret returns the manifest of the Secret login with more fields.
func secret(fields string) string {
	return "apiVersion: v1\nkind: Secret\nmetadata: {name: login, namespace: shop}\n" + fields + "\n"
}
