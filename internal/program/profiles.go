package program

import "flag"

// AddProfileFlag defines --pprof-bind-address. The profiles have no authentication, so the default serves none.
func AddProfileFlag(fs *flag.FlagSet, address *string) {
	fs.StringVar(address, "pprof-bind-address", "0", "address of Go's profiles under /debug/pprof, such as 127.0.0.1:6060 for a port-forward; 0 turns it off")
}
