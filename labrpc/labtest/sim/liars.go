package sim

import (
	"slices"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/trace"
)

// liars are what a world knows of its Byzantine machines. World.mu guards them.
type liars struct {
	faults  fault.Schedule  // that make machines lie
	known   map[string]bool // answers of Lies; nil after new faults
	watched bool            // their messages pass a hook
	forge   func(from, to string, message any)
}

// Lies reports whether a machine, or the twin of one, is Byzantine: a fault that was injected into
// this run, though it may be over or still to come, makes it lie or gives it a twin. Checks of
// what correct machines do leave it out.
func (w *World) Lies(name string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.faults.liars.faults) == 0 {
		return false
	}
	lies, ok := w.faults.liars.known[name]
	if !ok {
		lies = slices.ContainsFunc(w.faults.liars.faults,
			func(f fault.Fault) bool { return f.Liar(name) })
		w.faults.liars.known[name] = lies
	}
	return lies
}

// Injected returns the faults that were injected so far, in absolute times.
func (w *World) Injected() fault.Schedule {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.script.injected)
}

// OnLie makes the world call forge with each message that a lie has changed, before it is sent.
// Forge makes it look genuine as far as the liar can: with its own signature, say.
func (w *World) OnLie(forge func(from, to string, message any)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.faults.liars.forge = forge
}

// watchLiars prepares for faults that will come; w.mu is held. Liars' messages are watched from
// now on, since lies may repeat them.
func (w *World) watchLiars(s fault.Schedule) {
	for _, f := range s {
		if f.Kind != fault.KindLie && f.Kind != fault.KindTwin {
			continue
		}
		w.faults.liars.faults, w.faults.liars.known = append(w.faults.liars.faults, f),
			map[string]bool{}
		if f.Kind == fault.KindLie && !w.faults.liars.watched {
			w.faults.liars.watched = true
			w.net.Hook(w.lie)
		}
	}
}

// lie lets a message pass, perhaps changed.
func (w *World) lie(m *labrpc.Message) (pass labrpc.Verdict) {
	from, to := m.From, m.To
	if m.Reply {
		from, to = to, from
	}
	if !w.Lies(from) {
		return pass
	}
	changed := w.faults.active.Lie(m)
	if changed == "" {
		return pass
	}
	w.Count(fault.HitCounter(fault.KindLie))
	w.mu.Lock()
	forge := w.faults.liars.forge
	w.mu.Unlock()
	if forge != nil {
		forge(from, to, m.Body)
	}
	e := Event{At: w.Now(), Kind: trace.KindLie, Node: from}.Described(
		contract.Say("to %s, %s: %s", to, m.Method, changed))
	w.rec.addCause(&e, nil)
	return pass
}

// setTwin starts the machine's twin, or crashes it. Scenarios don't see it among the machines.
func (m *Machine) setTwin(up bool) {
	w := m.w
	w.mu.Lock()
	if m.twin == nil {
		w.mu.Unlock()
		t := w.newMachine(fault.TwinOf(m.name), m.boot)
		w.mu.Lock()
		m.twin, w.cluster.machines[t.name] = t, t
	}
	w.mu.Unlock()
	if up {
		w.act(theFaults, m.twin.start)
	} else {
		w.act(theFaults, func() { m.twin.crash(disk.Keep) })
	}
}
