package testbin

import (
	"errors"
	"os/exec"
	"strings"

	"6.824/labrpc/labtest/seal"
)

// ErrForged means that the results of a [Binary.Sealed] process have a line that its suite has not
// written there.
var ErrForged = errors.New("something other than the suite has written to the results")

// seal gives the process of cmd a key if the binary is [Binary.Sealed], and returns the checker of
// its lines. Otherwise it returns nil, which accepts all lines.
func (b Binary) seal(cmd *exec.Cmd) *seal.Checker {
	if !b.Sealed {
		return nil
	}
	checker := seal.NewChecker()
	cmd.Stdin = checker.Key()
	cmd.Env = append(cmd.Env, seal.Setting)
	return checker
}

// suiteLines returns the lines of a process's output that checker accepts.
func suiteLines(checker *seal.Checker, output string) string {
	var accepted strings.Builder
	for signed := range strings.SplitSeq(output, "\n") {
		if line, ok := checker.Open(signed); ok {
			accepted.WriteString(line + "\n")
		}
	}
	return accepted.String()
}
