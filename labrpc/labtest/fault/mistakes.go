package fault

import (
	"fmt"
	"slices"
	"strings"

	"6.824/labrpc/labtest/disk"
)

// An OperatedStage is a stage on which an operator can make mistakes.
type OperatedStage interface {
	Stage
	// Permits reports whether f may give a machine a wrong disk or wrong peers now.
	Permits(f Fault, node string) bool
	// Reboot stops a machine, calls change, and starts the machine again if it was up. change
	// returns what it has done to the disk, "" if nothing.
	Reboot(node string, change func() string)
	// SetPeers sets the list of peers for a machine's next starts; nil means the right one.
	SetPeers(node string, peers []string)
	// SetRoutes sets who is reached at an address, until the next call.
	SetRoutes(func(from, address string) (reached string))
}

// A mistake is a wrong disk or a wrong list of peers. A machine has one at a time.
type mistake struct {
	fault      *Fault
	own, given disk.Image // nil until the disk is exchanged
	ending     bool
}

// mistakeKinds returns the kinds that need an [OperatedStage].
func mistakeKinds() map[string]*kind {
	const undone = "; undone at the end, unless they have written to it"
	all := map[string]*kind{
		KindWipe: {
			doc:    "these nodes restart on an empty disk" + undone,
			fields: "nodes", begin: (*Active).wipe, end: (*Active).undo,
		},
		KindBackup: {
			doc:    "these nodes' disks are copied, for a later olddisk",
			fields: "nodes", instant: true, begin: (*Active).backUp,
		},
		KindOldDisk: {
			doc:    "these nodes restart on their latest backup, if there is one" + undone,
			fields: "nodes", begin: (*Active).rollBack, end: (*Active).undo,
		},
		KindRot: {
			doc:    "these nodes restart on a disk with a flipped bit, which n chooses" + undone,
			fields: "nodes n?", begin: (*Active).rot, end: (*Active).undo,
		},
		KindWrongDisk: {
			doc: "these nodes restart on a copy of the disk of the machine in from, " +
				"and on their own at the end",
			fields: "nodes from", begin: (*Active).mixUpDisks, end: (*Active).undo,
			check: func(f *Fault) error { return oneMachine("from", f.From) },
		},
		KindWrongPeers: {
			doc: "these nodes restart with to as their list of peers, " +
				"and with the right one at the end",
			fields: "nodes to", begin: (*Active).mixUpPeers, end: (*Active).undo,
			check: func(f *Fault) error { return machines("to", f.To) },
		},
		KindMisroute: {
			doc: "what these send to those reaches the machine in nodes instead, " +
				"as when an address is reused",
			fields: "from to nodes", routes: true,
			check: func(f *Fault) error { return oneMachine("nodes", f.Nodes) },
		},
	}
	for _, k := range all {
		k.operated = true
	}
	return all
}

func oneMachine(field string, names []string) error {
	if len(names) != 1 {
		return fmt.Errorf("%q must name one machine, not %d", field, len(names))
	}
	return machines(field, names)
}

func machines(field string, names []string) error {
	for _, name := range names {
		if strings.HasSuffix(name, "*") || IsClient(name) {
			return fmt.Errorf("%q needs whole names of machines, not %q", field, name)
		}
	}
	return nil
}

func (a *Active) wipe(f *Fault, node string) {
	a.exchange(f, node, func(disk.Image) (disk.Image, string) {
		return disk.Image{}, "gets an empty disk"
	})
}

func (a *Active) backUp(f *Fault, node string) {
	im := a.ownDisk(node)
	a.stage.Count(HitCounter(f.Kind))
	a.mu.Lock()
	defer a.mu.Unlock()
	a.backups[node] = im
}

func (a *Active) rollBack(f *Fault, node string) {
	a.mu.Lock()
	backup := a.backups[node]
	a.mu.Unlock()
	if backup != nil {
		a.exchange(f, node, func(disk.Image) (disk.Image, string) {
			return backup, "gets an old copy of its disk"
		})
	}
}

func (a *Active) rot(f *Fault, node string) {
	a.exchange(f, node, func(own disk.Image) (disk.Image, string) {
		rotten, file, offset := own.Flip(f.N)
		return rotten, fmt.Sprintf("has a flipped bit in %s, in byte %d of %d", file, offset,
			len(own[file]))
	})
}

func (a *Active) mixUpDisks(f *Fault, node string) {
	owner := f.From[0]
	if !slices.Contains(a.stage.Nodes(), owner) {
		a.stage.Complain("fault %q: %q has no disk", f, owner)
		return
	}
	// A disk that is empty, or the node's own, can't be recognized as wrong.
	if other := a.ownDisk(owner); len(other) > 0 && owner != node {
		a.exchange(f, node, func(disk.Image) (disk.Image, string) {
			return other, "gets the disk of " + owner
		})
	}
}

func (a *Active) mixUpPeers(f *Fault, node string) {
	if a.admit(f, node) != nil {
		a.hit(f, node)
		a.operated.Reboot(node, func() string {
			a.operated.SetPeers(node, f.To)
			return ""
		})
	}
}

// ownDisk returns a machine's own disk, even while it runs on that of another.
func (a *Active) ownDisk(node string) disk.Image {
	if m := a.mistakeOn(node); m != nil && m.own != nil && m.fault.Kind == KindWrongDisk {
		return m.own
	}
	return a.stage.Disk(node).Image()
}

// Mistake returns the kind of the active fault that has given a machine a wrong disk or wrong
// peers, "" if there is none.
func (a *Active) Mistake(node string) string {
	if m := a.mistakeOn(node); m != nil {
		return m.fault.Kind
	}
	return ""
}

func (a *Active) mistakeOn(node string) *mistake {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.mistakes[node]
}

// admit makes f the mistake on a machine. It returns nil if the machine is spared.
func (a *Active) admit(f *Fault, node string) *mistake {
	if a.mistakeOn(node) != nil || !a.operated.Permits(*f, node) {
		return nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.mistakes[node] = &mistake{fault: f}
	return a.mistakes[node]
}

// exchange restarts a machine on the disk that other returns, with its description.
func (a *Active) exchange(f *Fault, node string, other func(own disk.Image) (disk.Image, string)) {
	m := a.admit(f, node)
	d := a.stage.Disk(node)
	if m == nil {
		return
	}
	a.operated.Reboot(node, func() string {
		own := d.Image()
		given, text := other(own)
		if given.Equal(own) {
			return ""
		}
		a.stage.Count(HitCounter(f.Kind))
		m.own, m.given = own, given
		d.Restore(given)
		return text
	})
}

// undo ends a mistake. A machine that has written to a damaged disk of its own keeps it, since it
// may have made new promises.
func (a *Active) undo(f *Fault, node string) {
	m := a.mistakeOn(node)
	d := a.stage.Disk(node)
	if m == nil || m.fault != f || m.ending {
		return
	}
	m.ending = true
	forget := func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		delete(a.mistakes, node)
	}
	keeps := func() bool { return f.Kind != KindWrongDisk && !d.Image().Equal(m.given) }
	if m.own != nil && keeps() {
		forget()
		return
	}
	a.operated.Reboot(node, func() string {
		forget() // not before: another fault that ends now may start the machine first
		a.operated.SetPeers(node, nil)
		if m.own == nil || keeps() {
			return ""
		}
		d.Restore(m.own)
		return "gets its own disk back"
	})
}

// routes returns who is reached at an address under the active faults. The latest one wins.
func (a *Active) routes() func(from, address string) string {
	wrong := slices.DeleteFunc(a.List(), func(f Fault) bool { return !kinds[f.Kind].routes })
	quorum := a.Quorum()
	return func(from, address string) string {
		if healed(quorum, from, from) { // the addresses that it uses are part of it
			return address
		}
		for _, f := range slices.Backward(wrong) {
			if Among(f.From, from) && Among(f.To, address) {
				return f.Nodes[0]
			}
		}
		return address
	}
}
