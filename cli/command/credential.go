package command

import (
	"bytes"
	"errors"
	"os"

	"github.com/spf13/pflag"
)

// credentialFlags name the files of a credential for Git. No flag takes a secret itself, because others can read a command line.
type credentialFlags struct {
	username string
	files    map[string]*string // by key of the Secret
}

func (f *credentialFlags) addTo(flags *pflag.FlagSet) {
	flags.StringVar(&f.username, "username", "git", "user for HTTPS")
	f.files = map[string]*string{
		"password":    flags.String("password-file", "", "file with the token for HTTPS, or the passphrase of the private key"),
		"identity":    flags.String("private-key-file", "", "file with the private key for SSH"),
		"known_hosts": flags.String("known-hosts-file", "", "file with the host's SSH keys"),
		"ca.crt":      flags.String("ca-file", "", "file with further certificate authorities for HTTPS"),
	}
}

// read returns the data for a Secret. It is empty if no file is named.
func (f *credentialFlags) read() (data map[string][]byte, failed error) {
	data = map[string][]byte{}
	for key, file := range f.files {
		if *file != "" {
			text, err := readText(*file)
			data[key], failed = text, errors.Join(failed, err)
		}
	}
	if _, has := data["password"]; has {
		data["username"] = []byte(f.username)
	}
	return data, failed
}

// readText reads a file, also one that an editor on Windows has written.
func readText(file string) ([]byte, error) {
	text, err := os.ReadFile(file)
	return bytes.ReplaceAll(bytes.TrimPrefix(text, []byte("\uFEFF")), []byte("\r\n"), []byte("\n")), err
}
