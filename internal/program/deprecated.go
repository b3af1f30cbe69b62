package program

import (
	"flag"
	"log/slog"
	"strings"

	"github.com/go-logr/logr"
)

// WarnDeprecated logs one warning for each flag that was set and whose usage begins with "deprecated: ".
func WarnDeprecated(fs *flag.FlagSet, log logr.Logger) {
	fs.Visit(func(f *flag.Flag) {
		if advice, deprecated := strings.CutPrefix(f.Usage, "deprecated: "); deprecated {
			slog.New(logr.ToSlogHandler(log)).Warn("a flag is deprecated", "flag", f.Name, "advice", advice)
		}
	})
}
