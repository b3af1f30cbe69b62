package command

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"
)

// format is the value of --output. The zero format is text for people.
type format string

const (
	formatJSON format = "json"
	formatYAML format = "yaml"
)

func (f *format) String() string { return string(*f) }
func (f *format) Type() string   { return "format" }

func (f *format) Set(value string) error {
	if *f = format(value); *f != "" && *f != formatJSON && *f != formatYAML {
		return errors.New("the formats are json and yaml")
	}
	return nil
}

// addTo gives a command the flag -o.
func (f *format) addTo(cmd *cobra.Command) {
	cmd.Flags().VarP(f, "output", "o", "json or yaml: print the result for programs")
	formats := []string{string(formatJSON), string(formatYAML)}
	cobra.CheckErr(cmd.RegisterFlagCompletionFunc("output", cobra.FixedCompletions(formats, cobra.ShellCompDirectiveNoFileComp)))
}

// show prints a result by its JSON tags, or calls text if no format was asked for.
func (f *format) show(out io.Writer, result any, text func()) error {
	switch *f {
	case formatJSON:
		encoder := json.NewEncoder(out)
		encoder.SetIndent("", "  ")
		return encoder.Encode(result)
	case formatYAML:
		document, err := yaml.Marshal(result)
		if err != nil {
			return fmt.Errorf("write YAML: %w", err)
		}
		_, err = out.Write(document)
		return err
	default:
		text()
		return nil
	}
}
