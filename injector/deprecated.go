package main

import (
	"flag"
	"net"
	"strconv"
)

// bindDeprecated defines the flags that only daa70cb needed.
func (s *settings) bindDeprecated(fs *flag.FlagSet) {
	fs.Duration("drain", 0, "deprecated: it has no effect; give the pod a preStop sleep, as the chart does")
	fs.String("identity", "", "deprecated: it has no effect, because the replicas elect no leader")
	fs.Func("webhook-bind-address", "deprecated: use --webhook-port", func(address string) (err error) {
		var port string
		if s.host, port, err = net.SplitHostPort(address); err == nil {
			s.port, err = strconv.Atoi(port)
		}
		return err
	})
}
