// Package program describes the running command: its version, and how to start it again.
package program

import (
	"fmt"
	"io"
	"runtime"
	"runtime/debug"

	"6.824/labrpc/labtest/contract"
)

// version is set by the linker in make install and make dist.
var version string

// Version returns the tag or commit that the command was built from, or "devel" if it is unknown.
func Version() string {
	if version != "" {
		return version
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		module := &info.Main
		if module.Replace != nil {
			module = module.Replace
		}
		if module.Version != "" && module.Version != "(devel)" {
			return module.Version
		}
	}
	return "devel"
}

// PrintVersion prints the version of the command with this name, and the number of the release.
// That number comes last, because scripts may rely on the positions of the other words.
func PrintVersion(w io.Writer, name string) {
	fmt.Fprintf(w, "%s %s %s %s/%s (release %d)\n", name, Version(), runtime.Version(),
		runtime.GOOS, runtime.GOARCH, contract.Release)
}

// AnswerVersion prints the version if the first argument asks for it, and reports whether it did.
func AnswerVersion(w io.Writer, name string, args []string) bool {
	asked := len(args) > 0 && (args[0] == "-version" || args[0] == "--version")
	if asked {
		PrintVersion(w, name)
	}
	return asked
}
