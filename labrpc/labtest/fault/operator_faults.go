package fault

import (
	"fmt"
	"slices"

	"6.824/labrpc/labtest/disk"
)

// undoneDoc ends the description of each kind that damages a machine's own disk.
const undoneDoc = "; undone at the end, unless they have written to it"

// operatorKinds defines the faults that simulate an operator's mistakes, or damage to a disk at
// rest.
var operatorKinds = map[string]*kind{
	KindWipe: {
		doc:           "these nodes restart on an empty disk" + undoneDoc,
		fields:        []fieldUse{required(fieldNodes)},
		needsOperator: true,
		begin:         (*Active).wipe,
		end:           (*Active).undoMistake,
	},
	KindBackup: {
		doc:           "these nodes' disks are copied, for a later olddisk",
		fields:        []fieldUse{required(fieldNodes)},
		needsOperator: true,
		instant:       true,
		begin:         (*Active).backUp,
	},
	KindOldDisk: {
		doc:           "these nodes restart on their latest backup, if there is one" + undoneDoc,
		fields:        []fieldUse{required(fieldNodes)},
		needsOperator: true,
		begin:         (*Active).rollBack,
		end:           (*Active).undoMistake,
	},
	KindRot: {
		doc: "these nodes restart on a disk with a flipped bit, which n chooses" +
			undoneDoc,
		fields:        []fieldUse{required(fieldNodes), optional(fieldN)},
		needsOperator: true,
		begin:         (*Active).flipBit,
		end:           (*Active).undoMistake,
	},
	KindWrongDisk: {
		doc: "these nodes restart on a copy of the disk of the machine in from, " +
			"and on their own at the end",
		fields:        []fieldUse{required(fieldNodes), required(fieldFrom)},
		check:         func(f *Fault) error { return checkOneMachine(fieldFrom, f.From) },
		needsOperator: true,
		begin:         (*Active).mixUpDisks,
		end:           (*Active).undoMistake,
	},
	KindWrongPeers: {
		doc: "these nodes restart with the receivers as their list of peers, and again " +
			"with the right list at the end",
		fields:        []fieldUse{required(fieldNodes), required(fieldTo)},
		check:         func(f *Fault) error { return checkMachineNames(fieldTo, f.To) },
		needsOperator: true,
		begin:         (*Active).mixUpPeers,
		end:           (*Active).undoMistake,
	},
	KindMisroute: {
		doc: "messages from the senders to the receivers reach the machine in nodes " +
			"instead, as when an address is reused",
		fields:        []fieldUse{required(fieldFrom), required(fieldTo), required(fieldNodes)},
		check:         func(f *Fault) error { return checkOneMachine(fieldNodes, f.Nodes) },
		needsOperator: true,
		changesRoutes: true,
	},
}

// checkOneMachine returns an error unless names consists of one machine. key identifies the field
// in the error.
func checkOneMachine(key field, names []string) error {
	if len(names) != 1 {
		return fmt.Errorf("%q must name one machine, not %d", key, len(names))
	}
	return checkMachineNames(key, names)
}

// checkMachineNames returns an error if names contains a wildcard or a client. key identifies the
// field in the error.
func checkMachineNames(key field, names []string) error {
	for _, name := range names {
		if isPattern(name) || IsClient(name) {
			return fmt.Errorf("%q needs whole names of machines, not %q", key, name)
		}
	}
	return nil
}

// A mistake records that a machine has a wrong disk or a wrong list of peers. A machine has at
// most one mistake at a time.
type mistake struct {
	fault       *Fault
	original    disk.Image // the machine's disk before the mistake; nil unless it was replaced
	replacement disk.Image // the disk that the machine got instead
	undoStarted bool       // whether undoMistake has been called
}

// wipe restarts a machine on an empty disk.
func (a *Active) wipe(f *Fault, node string) {
	a.replaceDisk(f, node, func(disk.Image) (disk.Image, string) {
		return disk.Image{}, "gets an empty disk"
	})
}

// backUp saves a copy of a machine's disk for rollBack.
func (a *Active) backUp(f *Fault, node string) {
	image := a.ownDisk(node)
	a.stage.Count(HitCounter(f.Kind))
	a.mu.Lock()
	defer a.mu.Unlock()
	a.backups[node] = image
}

// rollBack restarts a machine on its latest backup, if it has one.
func (a *Active) rollBack(f *Fault, node string) {
	a.mu.Lock()
	backup := a.backups[node]
	a.mu.Unlock()
	if backup != nil {
		a.replaceDisk(f, node, func(disk.Image) (disk.Image, string) {
			return backup, "gets an old copy of its disk"
		})
	}
}

// flipBit restarts a machine after flipping the bit of its disk that f.N selects.
func (a *Active) flipBit(f *Fault, node string) {
	a.replaceDisk(f, node, func(original disk.Image) (disk.Image, string) {
		damaged, file, offset := original.Flip(f.N)
		return damaged, fmt.Sprintf("has a flipped bit in %s, in byte %d of %d", file, offset,
			len(original[file]))
	})
}

// mixUpDisks restarts a machine on a copy of the disk of f.From[0].
func (a *Active) mixUpDisks(f *Fault, node string) {
	owner := f.From[0]
	if !slices.Contains(a.stage.Nodes(), owner) {
		a.stage.Complain("fault %q: %q has no disk", f, owner)
		return
	}
	image := a.ownDisk(owner)
	if len(image) == 0 || owner == node {
		return // No code could recognize an empty disk, or its own, as another machine's.
	}
	a.replaceDisk(f, node, func(disk.Image) (disk.Image, string) {
		return image, "gets the disk of " + owner
	})
}

// mixUpPeers restarts a machine with f.To as its list of peers.
func (a *Active) mixUpPeers(f *Fault, node string) {
	registered := a.registerMistake(f, node)
	if registered == nil {
		return
	}
	a.stage.Hit(f, node)
	a.operatedStage.Reboot(node, func() string {
		a.operatedStage.SetPeers(node, f.To)
		return ""
	})
}

// ownDisk returns the contents of a machine's own disk, even while the machine is running on a
// copy of another machine's disk.
func (a *Active) ownDisk(node string) disk.Image {
	if m := a.mistakeOn(node); m != nil && m.original != nil && m.fault.Kind == KindWrongDisk {
		return m.original
	}
	return a.stage.Disk(node).Image()
}

// Mistake returns the kind of the active fault that has given a machine a wrong disk or a wrong
// list of peers, or "" if there is none.
func (a *Active) Mistake(node string) string {
	if m := a.mistakeOn(node); m != nil {
		return m.fault.Kind
	}
	return ""
}

// mistakeOn returns the current mistake on a machine, or nil.
func (a *Active) mistakeOn(node string) *mistake {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.mistakes[node]
}

// registerMistake records f as the mistake on a machine. It returns nil if the machine has a
// mistake already, or if the stage does not permit f.
func (a *Active) registerMistake(f *Fault, node string) *mistake {
	if a.mistakeOn(node) != nil || !a.operatedStage.Permits(*f, node) {
		return nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.mistakes[node] = &mistake{fault: f}
	return a.mistakes[node]
}

// clearMistake removes a machine's mistake from the record, so that another can be registered.
func (a *Active) clearMistake(node string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.mistakes, node)
}

// A diskChange returns the disk that replaces original, and a description for reports.
type diskChange func(original disk.Image) (replacement disk.Image, description string)

// replaceDisk restarts a machine on a changed disk. It does nothing if the machine already has a
// mistake, or if the stage does not permit f.
func (a *Active) replaceDisk(f *Fault, node string, change diskChange) {
	registered := a.registerMistake(f, node)
	nodeDisk := a.stage.Disk(node)
	if registered == nil {
		return
	}
	a.operatedStage.Reboot(node, func() string {
		original := nodeDisk.Image()
		replacement, description := change(original)
		if replacement.Equal(original) {
			return ""
		}

		a.stage.Count(HitCounter(f.Kind))
		registered.original = original
		registered.replacement = replacement
		nodeDisk.Restore(replacement)
		return description
	})
}

// undoMistake restarts a machine with its original disk and its correct peers. A machine that has
// written to its own damaged disk keeps that disk, because it may have acknowledged those writes.
func (a *Active) undoMistake(f *Fault, node string) {
	current := a.mistakeOn(node)
	nodeDisk := a.stage.Disk(node)
	if current == nil || current.fault != f || current.undoStarted {
		return
	}
	current.undoStarted = true

	mustKeepDisk := func() bool {
		return f.Kind != KindWrongDisk && !nodeDisk.Image().Equal(current.replacement)
	}
	if current.original != nil && mustKeepDisk() {
		a.clearMistake(node)
		return
	}
	a.operatedStage.Reboot(node, func() string {
		// The mistake must stay registered until now, because another fault that ends at the same
		// instant may start the machine before this reboot.
		a.clearMistake(node)
		a.operatedStage.SetPeers(node, nil)
		// Check again, since the disk may have changed between the call of Reboot and the crash.
		if current.original == nil || mustKeepDisk() {
			return ""
		}
		nodeDisk.Restore(current.original)
		return "gets its own disk back"
	})
}

// routes returns a function that resolves addresses under the currently active faults. Given a
// sender and the address that it dials, the function returns the machine that is reached. If
// several faults apply, the most recent one wins.
func (a *Active) routes() func(from, address string) string {
	misroutes := slices.DeleteFunc(a.List(), func(f Fault) bool {
		return !kinds[f.Kind].changesRoutes
	})
	quorum := a.Quorum()
	return func(from, address string) string {
		// Addresses are part of the sender's configuration, so a sender that [KindQuorum] protects
		// is never misrouted, whatever the destination.
		if isShielded(quorum, from, from) {
			return address
		}
		for _, f := range slices.Backward(misroutes) {
			if Among(f.From, from) && Among(f.To, address) {
				return f.Nodes[0] // A misroute has exactly one node: the wrong destination.
			}
		}
		return address
	}
}
