// Command holdfast saves edits, checks folders and hands appliers back.
package main

import "github.com/holdfast-gitops/holdfast/cli/command"

func main() { command.Main() }
