package testbin

import (
	"cmp"
	"context"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/procgroup"
)

const (
	pollInterval = 50 * time.Millisecond // time between checks of a running process
	stopTimeout  = 2 * time.Second       // time that a process gets to exit before it is killed
)

// newCommand returns a command that runs the binary with its resource limits and its sandbox.
func (b Binary) newCommand(ctx context.Context, args ...string) *exec.Cmd {
	executable := cmp.Or(b.noRacePath, b.Path)
	program := executable
	if b.MemoryLimit > 0 && !b.Race {
		program, args = withResourceLimits(program, args, b.MemoryLimit)
	}
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = b.Dir
	cmd.Env = b.environ()
	b.Sandbox.Confine(cmd, executable)
	return cmd
}

// newGroupCommand is like [Binary.newCommand], but the process gets a process group of its own.
// Ctrl-C then reaches only the lab command, which stops the whole group by canceling ctx.
func (b Binary) newGroupCommand(ctx context.Context, args ...string) *exec.Cmd {
	cmd := b.newCommand(ctx, args...)
	cmd.Cancel = func() error { return procgroup.Stop(cmd.Process) }
	cmd.WaitDelay = stopTimeout
	if cmd.SysProcAttr == nil { // Otherwise the sandbox starts a session, which is also a group.
		procgroup.Detach(cmd)
	}
	return cmd
}

// incompatibleDebugSetting matches the GODEBUG settings that would break a simulation, because
// they change timers, scheduling, random numbers or the runtime's output.
var incompatibleDebugSetting = regexp.MustCompile(
	`^(asynctimerchan|asyncpreemptoff|randseednop|traceback\w+|\w+trace)=`)

// environ returns the environment of a test process, including extra. A sandboxed process inherits
// nothing from our environment, which may contain secrets.
func (b Binary) environ(extra ...string) []string {
	var base, debugSettings []string
	if !b.Sandbox.KeepsEnvironment() {
		base = b.Sandbox.Environ()
	} else {
		base = os.Environ()
		debugSettings = strings.Split(os.Getenv("GODEBUG"), ",")
		debugSettings = slices.DeleteFunc(debugSettings, incompatibleDebugSetting.MatchString)
	}

	overrides := []string{
		contract.NumberVariable + "=" + b.LabNumber, // the lab's number in the student's year
		contract.ExactVariable + "=1",               // -test.run holds actual test names
		contract.FirstRuleVariable + "=",            // do not force a stop at the first violation
		// Crash reports are parsed from stack traces in the default format.
		"GOTRACEBACK=single",
		// The limits on a seed's memory and CPU time assume the default garbage collector.
		"GOGC=",
		"GOMEMLIMIT=",
		"GODEBUG=" + strings.Join(debugSettings, ","),
	}
	return slices.Concat(base, extra, overrides, b.Env)
}

// RunPattern returns the value of -test.run that selects exactly the given tests, which must have
// the same parent. For TestRaft/A and TestRaft/B, it returns "^TestRaft$/^(A|B)$".
func RunPattern(tests ...string) string {
	levels := strings.Split(tests[0], "/")
	for i, name := range levels {
		levels[i] = "^" + regexp.QuoteMeta(name) + "$"
	}
	if len(tests) > 1 {
		names := make([]string, len(tests))
		for i, test := range tests {
			_, names[i] = path.Split(test)
		}
		levels[len(levels)-1] = anyOfPattern(names)
	}
	return strings.Join(levels, "/")
}

// anyOfPattern returns a regular expression that matches exactly the given names.
func anyOfPattern(names []string) string {
	quoted := make([]string, len(names))
	for i, name := range names {
		quoted[i] = regexp.QuoteMeta(name)
	}
	return "^(" + strings.Join(quoted, "|") + ")$"
}
