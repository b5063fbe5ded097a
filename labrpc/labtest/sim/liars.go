package sim

import (
	"slices"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/trace"
)

// liars keeps track of a world's Byzantine machines. World.mu guards it.
type liars struct {
	faults  fault.Schedule                     // the injected faults of the kinds lie and twin
	known   map[string]bool                    // caches the results of [World.Lies]
	watched bool                               // [World.lie] is a hook of the network
	forge   func(from, to string, message any) // see [World.OnLie]; may be nil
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

// OnLie makes the world call forge with each message that a lie has changed, before it is sent.
// Forge makes it look genuine as far as the liar can: with its own signature, say.
func (w *World) OnLie(forge func(from, to string, message any)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.faults.liars.forge = forge
}

// watchLiars registers the Byzantine faults of a schedule. The hook is installed at once, before
// these faults begin, because a lie may replay an earlier message. w.mu is held.
func (w *World) watchLiars(s fault.Schedule) {
	for _, f := range s {
		if f.Kind != fault.KindLie && f.Kind != fault.KindTwin {
			continue
		}
		w.faults.liars.faults = append(w.faults.liars.faults, f)
		w.faults.liars.known = map[string]bool{}
		if f.Kind == fault.KindLie && !w.faults.liars.watched {
			w.faults.liars.watched = true
			w.net.Hook(w.lie)
		}
	}
}

// lie is the hook of the network that changes the messages of liars. It never drops or delays one.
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
		m.twin = t
		w.cluster.machines[t.name] = t
	}
	w.mu.Unlock()
	if up {
		w.spawn(theFaults, m.twin.start)
	} else {
		w.spawn(theFaults, func() { m.twin.crash(disk.Keep) })
	}
}
