//go:build unix

package testbin

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"
)

// limited returns a command that runs another one with limits on the memory that each of its
// processes allocates, in bytes, and on the size of the files that they write.
func limited(path string, args []string, memory int64) (string, []string) {
	script := fmt.Sprintf(`ulimit -c 0 && ulimit -f %d && ulimit -d %d && exec "$0" "$@"`,
		fileLimit>>9, memory>>10)
	return "/bin/sh", append([]string{"-c", script, path}, args...)
}

// fileLimit is the largest file in bytes, well above that of any trace.
const fileLimit = 1 << 30

// detach gives the process a group of its own, so that the terminal's signals don't reach it.
func detach(cmd *exec.Cmd) { cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} }

// stop asks the process and its children to exit.
func stop(p *os.Process) error { return signalGroup(p, syscall.SIGTERM) }

// quit makes a Go program print its goroutines and exit.
func quit(pid int) { _ = syscall.Kill(pid, syscall.SIGQUIT) } // it may have ended

// kill ends the process and its children at once.
func kill(p *os.Process) error { return signalGroup(p, syscall.SIGKILL) }

func signalGroup(p *os.Process, s syscall.Signal) error {
	if err := syscall.Kill(-p.Pid, s); !errors.Is(err, syscall.ESRCH) {
		return err
	}
	return os.ErrProcessDone
}
