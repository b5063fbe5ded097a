package system

import (
	"os"
	"runtime"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// panicStatus is the exit status of a Go program that panics.
const panicStatus = 2

// Exit ends the process and the calling goroutine. Unlike with os.Exit, deferred calls and the
// process's other goroutines keep running, but only until their next system call.
func (p *Process) Exit(status int, reason contract.Message) { p.exit(status, reason, Place{}) }

// ExitHere is like [Process.Exit], but also records the calling line of the code under test as the
// process's last step.
func (p *Process) ExitHere(status int, format string, args ...any) {
	step := findCallSite().newStep(KindLookup, Exiting, "")
	p.Locked(func() { p.lastStep = step })
	p.exit(status, contract.Say(format, args...), step.Place)
}

// exit ends the process. If several goroutines call it, the first one sets the status.
func (p *Process) exit(status int, reason contract.Message, place Place) {
	if p.machine == nil {
		panic("the initialization of a package ends the program: " +
			place.appendTo(reason).String())
	}
	p.Proceed()

	p.system.mu.Lock()
	isFirst := !p.hasExited
	if isFirst {
		p.hasExited = true
		p.exitStatus = status
		p.exitReason = reason
	}
	p.system.mu.Unlock()

	if isFirst {
		p.machine.Exit(place.appendTo(reason).String())
		p.system.OnExit(p)
	}
	runtime.Goexit()
}

// Recover turns a panic into an exit of this process, so that the test binary survives. It must be
// deferred.
func (p *Process) Recover() {
	if v := recover(); v != nil {
		p.ExitHere(panicStatus, "panic: %v", v)
	}
}

// Exited reports whether the process has exited, with its status and the reason. A process that
// was killed has not exited.
func (p *Process) Exited() (exited bool, status int, reason contract.Message) {
	p.system.mu.Lock()
	defer p.system.mu.Unlock()
	return p.hasExited, p.exitStatus, p.exitReason
}

// init intercepts calls of the real os.Exit, such as the one in a logging library's Fatal. The lab
// command patches a hook into package os (see main/lab/internal/build/seeded). The hook is a method
// of an existing type, so this file also compiles without the patch.
func init() {
	hooks, isPatched := any(new(os.LinkError)).(interface{ LabOnExit(func(int)) })
	if !isPatched {
		return
	}
	hooks.LabOnExit(func(status int) {
		if sim.Calling() != nil {
			Current().ExitHere(status, "a library has called os.Exit(%d)", status)
		}
	})
}
