package step

import (
	"errors"
	"fmt"
)

// MaxReplicas is the size of the largest cluster.
const MaxReplicas = 64

var (
	// ErrIdentity means that a disk or message belongs to another cluster or participant, or was
	// made with other settings.
	ErrIdentity = errors.New("mistaken identity")
	// ErrLostState means that a disk lacks records that the replica has written. It could break
	// its promises, so it does not run until it has its own disk back.
	ErrLostState = errors.New("the disk has lost records")
)

// Membership is what the replicas of a cluster must agree on, now and after a restart.
type Membership struct {
	Replicas  int
	Protocol  string // its name, and the settings that must match; "" for a client
	Byzantine bool   // other replicas may lie
}

// A Member is a [Core] that has its [Membership] checked: against its disk and, in a named
// cluster, against each message.
type Member interface{ Membership() Membership }

// A Replayer is a [Core] that may be unable to use its records. [Start] then fails, and leaves the
// disk as it is.
type Replayer interface{ ReplayErr() error }

func replayErr(core any) error {
	if r, ok := core.(Replayer); ok {
		return r.ReplayErr()
	}
	return nil
}

// Identity says whose a disk is, or whom a message is for. Fields of the Membership are zero if
// they are unknown.
type Identity struct {
	Cluster string
	ID      ID
	Membership
}

// Check returns an error unless a cluster can have this size and this participant.
func (m Membership) Check(id ID) error {
	switch client := m.Protocol == ""; {
	case m.Replicas < 1 || m.Replicas > MaxReplicas:
		return fmt.Errorf("%d replicas: there must be 1 to %d", m.Replicas, MaxReplicas)
	case client && int(id) < m.Replicas:
		return fmt.Errorf("ID %d: those of clients begin at %d", id, m.Replicas)
	case !client && (id < 0 || int(id) >= m.Replicas):
		return fmt.Errorf("ID %d: those of replicas are 0 to %d", id, m.Replicas-1)
	}
	return nil
}

// match returns an error unless what is labelled with o is for the participant i.
func (i Identity) match(what string, o Identity) error {
	differ := func(field string, theirs, ours any) error {
		return fmt.Errorf("%w: the %s is for %s %#v, not %#v", ErrIdentity, what, field, theirs,
			ours)
	}
	switch {
	case o.Cluster != i.Cluster:
		return differ("cluster", o.Cluster, i.Cluster)
	case o.ID != i.ID:
		return differ("participant", o.ID, i.ID)
	case o.Replicas != i.Replicas && o.Replicas != 0 && i.Replicas != 0:
		return differ("a cluster of", o.Replicas, i.Replicas)
	case o.Protocol != i.Protocol && o.Protocol != "" && i.Protocol != "":
		return differ("protocol", o.Protocol, i.Protocol)
	}
	return nil
}

// Format prepares an empty disk for a replica of a new, named cluster. Call it once, when the
// cluster is created: that is how [Start] tells a new disk from a wiped one.
func Format(disk Disk, cluster string, id ID, replicas int) error {
	if err := (Membership{Replicas: replicas, Protocol: "any"}).Check(id); err != nil {
		return err
	}
	j, _, err := openJournal[anyRecord](disk)
	if err == nil && j.kept > 0 {
		err = errors.New("it has a log")
	}
	if err != nil {
		return fmt.Errorf("only an empty disk can be formatted: %w", err)
	}
	j.label(Identity{cluster, id, Membership{Replicas: replicas}})
	return j.write(nil, true)
}

// checkDisk returns an error unless the node may run on its disk, as far as it knows itself.
func (n *Node[R]) checkDisk() error {
	switch j := n.journal; {
	case j.owner != nil:
		return n.self.match("disk", *j.owner)
	case n.self.Cluster == "" || j.disk == nil:
		return nil
	case j.written > 0: // a log from before clusters had names
		return n.self.match("disk", Identity{ID: n.self.ID})
	}
	return fmt.Errorf("%w: it is empty; those of a new cluster need step.Format", ErrLostState)
}
