package program

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

func TestWhichErrorsAreLogged(t *testing.T) {
	stopped, stop := context.WithCancel(t.Context())
	stop()
	for _, row := range []struct {
		rule    string
		running context.Context
		err     error
		logged  bool
	}{
		{"a lost election is", t.Context(), errors.New("leader election lost"), true},
		{"but not during a stop", stopped, errors.New("leader election lost"), false},
		{"nor a request that the stop has ended", stopped, fmt.Errorf("write the status: %w", context.Canceled), false},
		{"any other failure during a stop is", stopped, context.DeadlineExceeded, true},
	} {
		var out strings.Builder
		log := QuietAtStop(row.running, slog.NewJSONHandler(&out, nil))
		log.WithValues("controller", "gittarget").Error(row.err, "failed")
		if logged := out.Len() > 0; logged != row.logged {
			t.Errorf("%s: %q", row.rule, out.String())
		}
	}
}

// A client of HTTP/2, such as the API server, keeps its connection for longer than a server waits at a stop.
func TestAnOpenConnectionAtAStopIsNoError(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	running, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	server := &manager.Server{Listener: listener, ShutdownTimeout: new(time.Millisecond), Server: &http.Server{
		ConnState: func(net.Conn, http.ConnState) { stop() },
	}}
	connection, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer connection.Close()
	var out strings.Builder
	log := QuietAtStop(running, slog.NewJSONHandler(&out, &slog.HandlerOptions{Level: slog.LevelDebug}))
	if err := server.Start(logr.NewContext(running, log)); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(out.String(), context.DeadlineExceeded.Error()) || strings.Contains(out.String(), "ERROR") {
		t.Error(out.String())
	}
}
