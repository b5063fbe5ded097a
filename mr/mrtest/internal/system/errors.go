package system

import (
	"fmt"
	"io/fs"
	"syscall"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/mr/mrtest/internal/memfs"
)

// Mistakenf records a likely mistake of the code under test, such as an RPC argument that gob
// cannot encode. If the run fails later, its report shows the mistake. See [sim.World.Mistaken].
func (p *Process) Mistakenf(format string, args ...any) {
	if p.machine != nil {
		p.system.world.Mistaken(contract.Errorf(format, args...))
	}
}

// Unmodelled ends the run without a verdict, because the code under test has used a feature that
// is not simulated. It returns an error to hand to that code, which may run a little longer.
// system.mu must not be held.
func (p *Process) Unmodelled(feature string) error {
	use := findCallSite().place.appendTo(contract.Say("%.200s", feature))
	err := fmt.Errorf("%s is not simulated", use)
	if p.machine != nil {
		p.system.world.FailCheck(sim.CheckModelled, "%v", err)
	}
	return err
}

// reportError takes the result of the operation op on the named file, and returns the error to
// hand to the code under test. That code often ignores errors, so reportError also records the
// ones that would explain a failure. system.mu must not be held.
func (p *Process) reportError(op, name string, err error) error {
	switch err {
	case memfs.ErrUnknown:
		return p.Unmodelled(op + " of " + name)
	case syscall.EACCES, syscall.EXDEV:
		p.Mistakenf("%s: %v", findCallSite().place.appendTo(contract.Verbatim(op)), err)
	case syscall.ENOSPC:
		p.Mistakenf("%s: a simulated file holds at most %d MB",
			findCallSite().place.appendTo(contract.Verbatim(op)), maxFileSize/megabyte)
	}
	return err
}

// pathError wraps the error of a system call as package os does. It returns nil if err is nil.
func pathError(syscallName, name string, err error) error {
	if err == nil {
		return nil
	}
	return &fs.PathError{Op: syscallName, Path: name, Err: err}
}
