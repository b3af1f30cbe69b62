package main

import "time"

// now is the holder's clock. Stories replace this file, to run a holder whose clock is wrong.
func now() time.Time { return time.Now() }
