// Command cli is cli/holdfast at the path that earlier releases had. `go install` names a program after its folder.
package main

import "github.com/holdfast-gitops/holdfast/cli/command"

func main() { command.Main() }
