package bubble

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// A goroutine is the parsed entry for one goroutine in a dump of all stacks.
type goroutine struct {
	id     string
	state  string // for example "runnable" or "chan receive"
	bubble string // for example "synctest bubble 2"; empty outside of bubbles
	stack  string // the calls, innermost first
	text   string // the whole entry: header and stack

	// isDurablyBlocked is true if this goroutine is blocked, and only a goroutine or timer of the
	// same bubble can wake it. Virtual time advances when all goroutines of a bubble are durably
	// blocked.
	isDurablyBlocked bool

	labels map[string]string // the profiler labels, which identify the goroutine's owner
}

// actor returns the name of the scenario's activity that g belongs to, such as a client, or "".
func (g *goroutine) actor() string { return g.labels["actor"] }

// process returns the simulated process that g belongs to, or "". The form is "machine.N", where N
// counts the machine's starts.
func (g *goroutine) process() string { return g.labels["process"] }

// isRunning reports whether g is running, with a legible call of the named function on its stack.
func (g *goroutine) isRunning(function string) bool {
	isCall := func(f frame) bool { return f.shortName() == function }
	return g.state == "running" && slices.ContainsFunc(parseFrames(g.stack), isCall)
}

// hasCallTo reports whether the stack of g has a call of the named function.
func (g *goroutine) hasCallTo(function string) bool {
	return strings.Contains(g.stack, function+"(")
}

// waitsForMutex reports whether g is blocked on a sync.Mutex or sync.RWMutex.
func (g *goroutine) waitsForMutex() bool {
	return strings.HasPrefix(g.state, "sync.Mutex.") || strings.HasPrefix(g.state, "sync.RWMutex.")
}

// isBlocked reports whether g can continue only after another goroutine acts. A goroutine that
// sleeps in real time, or waits for a file or the network, is not blocked in this sense.
func (g *goroutine) isBlocked() bool {
	if g.isDurablyBlocked {
		return true
	}
	for _, prefix := range []string{"chan ", "select", "sync.", "synctest."} {
		if strings.HasPrefix(g.state, prefix) {
			return true
		}
	}
	// The signal receiver and the watchdogs look active, but never unblock the code under test.
	return g.hasCallTo("os/signal.signal_recv") || g.hasCallTo("bubble.(*Bubble).watch")
}

// isWorking reports whether g is doing work, as opposed to waiting. A goroutine that is ready to
// run counts as working. A goroutine in a system call counts only if it is writing to a file.
func (g *goroutine) isWorking() bool {
	if g.state == "syscall" || g.state == "IO wait" {
		return strings.Contains(g.stack, "os.(*File).Write")
	}
	return !g.isBlocked()
}

// parentID returns the ID of the goroutine that started g, or "" if it is unknown. The ID comes
// from a line such as "created by main.run in goroutine 5".
func (g *goroutine) parentID() string {
	_, creator, _ := strings.Cut(g.stack, "created by ")
	creator, _, _ = strings.Cut(creator, "\n")
	_, id, _ := strings.Cut(creator, " in goroutine ")
	return id
}

// userFrames returns the calls of g that are in the code under test, innermost first.
func (g *goroutine) userFrames() []frame {
	return slices.DeleteFunc(parseFrames(g.stack), frame.isInfrastructure)
}

// innermostUserFrame returns the innermost call of g in the code under test, if there is one.
func (g *goroutine) innermostUserFrame() (frame, bool) {
	frames := g.userFrames()
	if len(frames) == 0 {
		return frame{}, false
	}
	return frames[0], true
}

// describeOwner names the actor, RPC handler or process that g belongs to, in a form that can
// begin a sentence.
func (g *goroutine) describeOwner() contract.Message {
	if g.actor() != "" {
		return contract.Say("%q", g.actor())
	}
	if g.hasCallTo("6.824/labrpc.(*Network).serve") {
		return contract.Say("An RPC handler (goroutine %s)", g.id)
	}
	if g.process() != "" {
		return contract.Say("The process %s", g.process())
	}
	return contract.Say("Goroutine %s", g.id)
}

// location describes the current position of g in the code under test. If g is not in that code,
// the result names the test kit.
func (g *goroutine) location() contract.Message {
	f, ok := g.innermostUserFrame()
	if !ok {
		return contract.Say("the kit")
	}
	return contract.Verbatim(f.location())
}

// blockingCall names the library function in which g is waiting, such as time.Sleep. This is the
// function that the code under test called directly. If the code blocks in one of its own
// statements, such as a channel receive, the result says so.
func (g *goroutine) blockingCall() contract.Message {
	call := contract.Say("a statement of its own")
	for _, f := range parseFrames(g.stack) {
		if !f.isInfrastructure() {
			break
		}
		call = contract.Verbatim(f.shortName())
	}
	return call
}
