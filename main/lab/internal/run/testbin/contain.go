package testbin

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// bubblewrap is the program that contains processes, see [Binary.Contained].
const bubblewrap = "bwrap"

// ErrNoContainer means that bubblewrap is not installed, or may not work here.
var ErrNoContainer = errors.New("needs bubblewrap, the program bwrap, and user namespaces")

// CanContain returns an error unless [Binary.Contained] works on this machine.
func CanContain() error {
	if exec.Command(bubblewrap, "--unshare-all", "--ro-bind", "/", "/", "/bin/sh", "-c", ":").
		Run() != nil {
		return ErrNoContainer
	}
	return nil
}

// contained returns the command that runs another one in a container of its own. It has no network
// and sees no other process. Of the file system it sees the programs and libraries of /usr, the
// binary, the package under test and /tmp, which is empty; it may write to Scratch and Traces.
func (b Binary) contained(path string, args []string) (string, []string) {
	wrap := []string{"--unshare-all", "--die-with-parent", "--new-session",
		"--dev", "/dev", "--proc", "/proc", "--tmpfs", "/tmp"}
	for _, system := range []string{"/usr", "/bin", "/lib", "/lib64"} {
		wrap = append(wrap, "--ro-bind-try", system, system)
	}
	wrap = append(wrap, "--ro-bind", b.Dir, b.Dir, "--bind", b.Scratch, b.Scratch,
		"--ro-bind", b.Path, b.Path)
	if b.Traces != "" && os.MkdirAll(b.Traces, 0o755) == nil {
		wrap = append(wrap, "--bind", b.Traces, b.Traces)
	}
	wrap = append(wrap, "--chdir", b.Dir, "--", path)
	return bubblewrap, append(wrap, args...)
}

// disturbing matches the settings of GODEBUG that a simulation can't have.
var disturbing = regexp.MustCompile(
	`^(asynctimerchan|asyncpreemptoff|randseednop|traceback\w+|\w+trace)=`)

// environ returns the environment for a process. A container gets none of ours, which may have
// secrets.
func (b Binary) environ(more ...string) []string {
	more = append(more, contract.NumberVariable+"="+b.Number, contract.ExactVariable+"=1",
		contract.FirstRule+"=")
	// Reports are made from tracebacks, virtual time needs today's timers, and a seed's bound on
	// memory and processor time assumes the usual collector.
	debug := slices.DeleteFunc(strings.Split(os.Getenv("GODEBUG"), ","),
		func(setting string) bool { return b.Contained || disturbing.MatchString(setting) })
	more = append(more, "GOTRACEBACK=single", "GOGC=", "GOMEMLIMIT=",
		"GODEBUG="+strings.Join(debug, ","))
	more = append(more, b.Env...)
	if b.Contained {
		return append([]string{"PATH=/usr/bin:/bin", "HOME=/tmp", "TMPDIR=/tmp"}, more...)
	}
	return append(os.Environ(), more...)
}

// owns reports whether a file that a process has named is a regular one in its own directory.
func (b Binary) owns(path string) bool {
	rel, err := filepath.Rel(b.Traces, path)
	if err != nil || !filepath.IsLocal(rel) {
		return false
	}
	info, err := os.Lstat(path)
	return err == nil && info.Mode().IsRegular()
}
