package program

import (
	"context"
	"errors"
	"log/slog"

	"github.com/go-logr/logr"
)

// controller-runtime has no types for these events of a planned stop.
const (
	// electionEnded is the error that ends each election, also on a standby.
	electionEnded = "leader election lost"

	// connectionsLeft is the message of a server whose clients have not closed their connections in time. The API server is such a client.
	connectionsLeft = "error shutting down server"
)

// QuietAtStop returns a log that lowers the errors of a planned stop to DEBUG, so that a rollout raises no alert. running must end
// with the signal to stop. Do not use it for the error that ends a program.
func QuietAtStop(running context.Context, handler slog.Handler) logr.Logger {
	return logr.FromSlogHandler(stopLog{handler, running})
}

// stopLog is the handler behind QuietAtStop.
type stopLog struct {
	slog.Handler
	running context.Context // ends with the signal to stop
}

func (l stopLog) Handle(ctx context.Context, record slog.Record) error {
	if l.running.Err() != nil && isCausedByStop(record) {
		record.Level = slog.LevelDebug
	}
	if !l.Enabled(ctx, record.Level) {
		return nil
	}
	return l.Handler.Handle(ctx, record)
}

func (l stopLog) WithAttrs(attrs []slog.Attr) slog.Handler {
	return stopLog{l.Handler.WithAttrs(attrs), l.running}
}

func (l stopLog) WithGroup(name string) slog.Handler {
	return stopLog{l.Handler.WithGroup(name), l.running}
}

func isCausedByStop(record slog.Record) bool {
	for attr := range record.Attrs {
		if err, ok := attr.Value.Any().(error); ok {
			hasWaitedForClients := record.Message == connectionsLeft && errors.Is(err, context.DeadlineExceeded)
			return errors.Is(err, context.Canceled) || err.Error() == electionEnded || hasWaitedForClients
		}
	}
	return false
}
