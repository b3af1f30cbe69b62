package command

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"
)

// IsTerminal reports whether a user can answer on in.
func IsTerminal(in io.Reader) bool {
	f, ok := in.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// Agrees asks a question, and reports whether the answer is yes. Ctrl-C ends ctx, and means no.
func Agrees(ctx context.Context, in io.Reader, out io.Writer, question string) bool {
	fmt.Fprint(out, question+" [y/N] ")
	agreed := make(chan bool, 1)
	go func() {
		answer, err := bufio.NewReader(in).ReadString('\n')
		agreed <- err == nil && strings.EqualFold(strings.TrimSpace(answer), "y")
	}()
	select {
	case answer := <-agreed:
		return answer
	case <-ctx.Done():
		fmt.Fprintln(out)
		return false
	}
}

// ConfirmChange asks the user, unless yes is true. It returns an error if the command must change nothing.
func ConfirmChange(cmd *cobra.Command, yes bool, question string) error {
	switch {
	case yes:
	case !IsTerminal(cmd.InOrStdin()):
		return errors.New("nothing was changed, because there is no terminal to ask for confirmation; add --yes")
	case !Agrees(cmd.Context(), cmd.InOrStdin(), cmd.ErrOrStderr(), question):
		return errors.New("nothing was changed")
	}
	return nil
}

// SetupFlags are the flags that holdfast install, uninstall, connect and disconnect share.
type SetupFlags struct {
	Yes, DryRun bool
	Timeout     time.Duration
}

// AddTo gives a command the flags --yes and --dry-run. Each verb declares its own --timeout.
func (f *SetupFlags) AddTo(cmd *cobra.Command) {
	cmd.Flags().BoolVarP(&f.Yes, "yes", "y", false, "do not ask")
	cmd.Flags().BoolVar(&f.DryRun, "dry-run", false, "print the plan, and change nothing")
}

// RefuseLosses prints what a command would lose. It returns an error if there is a loss, unless force is true.
func RefuseLosses(cmd *cobra.Command, losses []string, force bool) error {
	for _, line := range losses {
		PrintLine(cmd.ErrOrStderr(), line)
	}
	if len(losses) > 0 && !force {
		return errors.New("nothing was changed; resolve that first, or add --force")
	}
	return nil
}
