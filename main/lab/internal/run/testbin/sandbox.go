package testbin

import (
	"errors"
	"os"
	"os/exec"
)

// bubblewrap is the program that provides the sandbox for [Binary.Sandboxed].
const bubblewrap = "bwrap"

// ErrNoSandbox means that bubblewrap is not installed, or is not permitted to run on this machine.
var ErrNoSandbox = errors.New("needs bubblewrap, the program bwrap, and user namespaces")

// CheckSandbox runs an empty command in a sandbox, and returns [ErrNoSandbox] if that fails.
func CheckSandbox() error {
	probe := exec.Command(bubblewrap, "--unshare-all", "--ro-bind", "/", "/", "/bin/sh", "-c", ":")
	if err := probe.Run(); err != nil {
		return ErrNoSandbox
	}
	return nil
}

// withSandbox returns the command line that runs program in a new sandbox.
//
// The sandbox has no network and sees no other processes. It can read the system's programs and
// libraries, the binary, and the package under test. It can write only to the binary's scratch and
// trace directories, and to a private /tmp.
func (b Binary) withSandbox(program string, args []string) (string, []string) {
	options := []string{
		"--unshare-all", "--die-with-parent", "--new-session",
		"--dev", "/dev",
		"--proc", "/proc",
		"--tmpfs", "/tmp",
	}
	for _, dir := range []string{"/usr", "/bin", "/lib", "/lib64"} {
		options = append(options, "--ro-bind-try", dir, dir)
	}
	options = append(options,
		"--ro-bind", b.Dir, b.Dir,
		"--bind", b.Scratch, b.Scratch,
		"--ro-bind", b.Path, b.Path)
	if b.TraceDir != "" {
		// MkdirAll fails if TraceDir is os.DevNull, which needs no mount.
		if err := os.MkdirAll(b.TraceDir, 0o755); err == nil {
			options = append(options, "--bind", b.TraceDir, b.TraceDir)
		}
	}
	options = append(options, "--chdir", b.Dir, "--", program)
	return bubblewrap, append(options, args...)
}
