package sim

import (
	"slices"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/trace"
)

// liars keeps track of a world's Byzantine machines. Such a machine either lies, which means that
// its outgoing messages are falsified, or has a twin, which is a second machine with the same
// identity. World.mu guards the fields.
type liars struct {
	faults  fault.Schedule                     // the injected lie and twin faults
	isLiar  map[string]bool                    // caches the results of [World.Lies]
	hasHook bool                               // whether the network calls falsifyMessage
	forge   func(from, to string, message any) // re-signs a falsified message; may be nil
}

// Lies reports whether the named machine is Byzantine. A twin counts as the machine that it
// duplicates. A machine is Byzantine from the moment a lie or twin fault is scheduled for it, even
// before the fault begins and after the fault ends. Checks of correct behavior should skip such
// machines.
func (w *World) Lies(name string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.faults.liars.faults) == 0 {
		return false
	}
	lies, ok := w.faults.liars.isLiar[name]
	if !ok {
		lies = slices.ContainsFunc(w.faults.liars.faults,
			func(f fault.Fault) bool { return f.Liar(name) })
		w.faults.liars.isLiar[name] = lies
	}
	return lies
}

// OnLie registers forge, which is called with each falsified message before it is sent. forge
// should make the message look as genuine as its sender could, for example by signing it again.
func (w *World) OnLie(forge func(from, to string, message any)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.faults.liars.forge = forge
}

// registerLiars records the Byzantine faults of s. It installs the network hook before these
// faults begin, because a lie may reuse values from earlier messages. The caller must hold w.mu.
func (w *World) registerLiars(s fault.Schedule) {
	for _, f := range s {
		if f.Kind != fault.KindLie && f.Kind != fault.KindTwin {
			continue
		}
		w.faults.liars.faults = append(w.faults.liars.faults, f)
		w.faults.liars.isLiar = map[string]bool{} // Invalidate the cache.
		if f.Kind == fault.KindLie && !w.faults.liars.hasHook {
			w.faults.liars.hasHook = true
			w.net.Hook(w.falsifyMessage)
		}
	}
}

// falsifyMessage is the network hook that applies active lies to m, and records any change as an
// event.
func (w *World) falsifyMessage(m *labrpc.Message) labrpc.Verdict {
	var pass labrpc.Verdict // The zero verdict neither drops nor delays the message.
	from, to := m.From, m.To
	if m.Reply { // From and To name the caller and the server, even in a reply.
		from, to = to, from
	}
	if !w.Lies(from) {
		return pass
	}
	change := w.faults.active.Lie(m)
	if change == "" {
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
		contract.Say("to %s, %s: %s", to, m.Method, change))
	w.rec.addCause(e, nil)
	return pass
}

// setTwin starts the machine's twin if up is true, and crashes it otherwise. The twin is created
// on first use, and is not listed by [World.Machines].
func (m *Machine) setTwin(up bool) {
	w := m.w
	w.mu.Lock()
	if m.twin == nil {
		w.mu.Unlock()
		t := w.newMachine(fault.TwinOf(m.name), m.boot)
		w.mu.Lock()
		m.twin = t
		w.cluster.machines[t.name] = t
	}
	w.mu.Unlock()
	if up {
		w.spawn(faultsActor, m.twin.start)
	} else {
		w.spawn(faultsActor, func() { m.twin.crash(disk.Keep) })
	}
}
