package command

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"
)

// isTerminal reports whether a user can answer on in.
func isTerminal(in io.Reader) bool {
	f, ok := in.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// agrees asks a question, and reports whether the answer is yes. Ctrl-C ends ctx, and means no.
func agrees(ctx context.Context, in io.Reader, out io.Writer, question string) bool {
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

// confirmChange asks the user, unless yes is true. It returns an error if the command must change nothing.
func confirmChange(cmd *cobra.Command, yes bool, question string) error {
	switch {
	case yes:
	case !isTerminal(cmd.InOrStdin()):
		return errors.New("nothing was changed, because there is no terminal to ask for confirmation; add --yes")
	case !agrees(cmd.Context(), cmd.InOrStdin(), cmd.ErrOrStderr(), question):
		return errors.New("nothing was changed")
	}
	return nil
}
