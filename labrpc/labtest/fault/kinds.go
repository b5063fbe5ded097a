package fault

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
)

// kind defines a kind of fault. To add a kind, add an entry to kinds, and a field to Fault if it
// needs a new one.
type kind struct {
	doc string
	// fields lists the fields it uses beside at, for and kind. A ? marks an optional one. "ends"
	// stands for either nodes (all links of these, both ways) or from and to.
	fields  string
	instant bool                // it is over as soon as it has begun
	check   func(*Fault) error  // validates the fields' values; nil if any will do
	link    func(*Fault) effect // of a fault of the network
	// begin and end act on one machine that the fault names, after the fault has joined or left
	// the active ones. end may be nil.
	begin, end func(a *Active, f *Fault, node string)
	switches   bool // it is one of the course's switches of the whole network
	byzantine  bool // machines that it hits can't be trusted in that run
	operated   bool // it needs an OperatedStage
	routes     bool // it changes who is reached at an address
}

// effect changes the conditions of a link. It is called for every link whenever a fault begins or
// ends, and for each message, to see whether a fault affected it.
type effect func(from, to string, c *labrpc.Conditions)

// kinds is filled in by init, since its functions refer to it.
var kinds map[string]*kind

func init() {
	kinds = map[string]*kind{
		KindPartition: {
			doc: "names of different groups don't hear each other; one that is in several " +
				"groups hears all of them, and one that is in none hears everybody",
			fields: "groups", link: partitionEffect,
		},
		KindCut: {
			doc:    "nothing gets from these to those: one way",
			fields: "from to", link: cutEffect,
		},
		KindIsolate: {
			doc:    "these nodes hear nobody, and nobody hears them",
			fields: "nodes", link: cutEffect,
		},
		KindClients: {
			doc:    "these nodes and the clients don't hear each other",
			fields: "nodes",
			link: func(f *Fault) effect {
				return func(from, to string, c *labrpc.Conditions) {
					if (IsClient(from) && Among(f.Nodes, to)) ||
						(IsClient(to) && Among(f.Nodes, from)) {
						c.Cut = true
					}
				}
			},
		},
		KindHold: {
			doc:    "what goes this way waits until the end, and then goes on in its order",
			fields: "ends",
			link: func(f *Fault) effect {
				return func(from, to string,
					c *labrpc.Conditions) {
					c.Hold = c.Hold || f.onLink(from, to)
				}
			},
		},
		KindLink: {
			doc: "what goes this way is lost, duplicated, delayed, reordered, " +
				"or waits for bandwidth",
			fields: "ends conditions", check: checkConditions,
			link: func(f *Fault) effect {
				return func(from, to string, c *labrpc.Conditions) {
					if f.onLink(from, to) {
						worsen(c, f.Link)
					}
				}
			},
		},
		KindUnreliable: {
			doc: "the network is the course's unreliable one: messages are lost, " +
				"and requests come late",
			switches: true,
		},
		KindLongReordering: {
			doc:      "two of three replies come late, as in the course's network",
			switches: true,
		},
		KindCrash: {
			doc:    "these nodes crash, and start again at the end",
			fields: "nodes mode?",
			begin:  func(a *Active, f *Fault, node string) { a.crash(f, node) },
			end:    func(a *Active, f *Fault, node string) { a.letUp(node) },
		},
		KindRestart: {
			doc: "these nodes crash, if they are up, and start at once, " +
				"whatever keeps them down",
			fields: "nodes mode?", instant: true,
			begin: func(a *Active, f *Fault, node string) {
				a.crash(f, node)
				a.restart(node)
			},
		},
		KindPause: {
			doc: "these nodes stand still, as in a long garbage collection, " +
				"and go on at the end",
			fields: "nodes",
			begin: func(a *Active, f *Fault, node string) {
				a.hitIfUp(f, node)
				a.stage.Pause(node)
			},
			end: func(a *Active, f *Fault, node string) {
				if len(a.on(node, KindPause)) == 0 {
					a.stage.Resume(node)
				}
			},
		},
		Stall: stallKind, Stalls: stallsKind,
		KindLie: {
			doc:    "what these tell those is a little wrong; n chooses what, and how",
			fields: "from to n", byzantine: true,
			check: func(f *Fault) error {
				if f.N < 1 {
					return fmt.Errorf("n chooses a lie, from 1, not %d", f.N)
				}
				return nil
			},
		},
		KindTwin: {
			doc: "each of these nodes has a twin: a second one with its identity and an empty " +
				"disk, named like it, with a ' at the end",
			fields: "nodes", byzantine: true,
			begin: func(a *Active, f *Fault, node string) {
				a.stage.Count(HitCounter(f.Kind))
				a.stage.SetTwin(node, true)
			},
			end: func(a *Active, f *Fault, node string) {
				a.stage.SetTwin(node, len(a.on(node, KindTwin)) > 0)
			},
		},
		KindSkew: {
			doc:    "these nodes' clocks advance by pace seconds per second",
			fields: "nodes pace",
			begin: func(a *Active, f *Fault, node string) {
				a.hitIfUp(f, node)
				a.setPace(node)
			},
			end: func(a *Active, f *Fault, node string) { a.setPace(node) },
		},
		KindSlowDisk: {
			doc:    "these nodes' disks are slow to make writes durable",
			fields: "nodes latency? rate?",
			check: func(f *Fault) error {
				if f.Rate < 0 || (f.Rate == 0 && f.Latency.IsZero()) {
					return fmt.Errorf("a slow disk has a latency, or a rate above 0")
				}
				return nil
			},
			begin: func(a *Active, f *Fault, node string) { a.setDiskSpeed(node) },
			end:   func(a *Active, f *Fault, node string) { a.setDiskSpeed(node) },
		},
		KindHangDisk: {
			doc:    "these nodes' disks make nothing durable until the end, and report no error",
			fields: "nodes", begin: (*Active).setHung, end: (*Active).setHung,
		},
		KindQuorum: quorumKind,
		KindFailWrites: {
			doc: "these nodes' next n writes fail (-1: all); at the end the disk works " +
				"again, and a node whose write failed restarts without its unsynced writes",
			fields: "nodes n",
			check: func(f *Fault) error {
				if f.N < -1 {
					return fmt.Errorf("n is how many writes fail, or -1 for all, not %d", f.N)
				}
				return nil
			},
			begin: func(a *Active, f *Fault, node string) { a.disk(node).FailWrites(f.N) },
			end:   func(a *Active, f *Fault, node string) { a.repair(node) },
		},
		KindCrashAtWrite: {
			doc: "these nodes crash in the middle of their n-th write from now, " +
				"and start again at the end",
			fields: "nodes n? mode?",
			check: func(f *Fault) error {
				if f.N < 0 {
					return fmt.Errorf("n is the number of a write from now, from 1, not %d", f.N)
				}
				return nil
			},
			begin: func(a *Active, f *Fault,
				node string) {
				a.disk(node).CrashAtWrite(max(f.N, 1), orKeep(f.Mode))
			},
			end: func(a *Active, f *Fault, node string) {
				if len(a.on(node, KindCrashAtWrite)) == 0 {
					a.disk(node).CrashAtWrite(0, disk.Keep)
				}
				a.letUp(node)
			},
		},
	}
	maps.Copy(kinds, mistakeKinds())
}

// Kinds lists the kinds of faults, sorted.
func Kinds() []string { return slices.Sorted(maps.Keys(kinds)) }

// KindDoc describes a kind of fault and its fields in a line. It is "" if there is no such kind.
func KindDoc(name string) string {
	k := kinds[name]
	if k == nil {
		return ""
	}
	if k.fields == "" {
		return k.doc
	}
	return fmt.Sprintf("%s (%s)", k.doc, strings.ReplaceAll(k.fields, "ends", "nodes, or from to"))
}

// needs lists the fields that f must have.
func (k *kind) needs(f *Fault) (need []string) {
	for _, field := range strings.Fields(k.fields) {
		switch {
		case strings.HasSuffix(field, "?"):
		case field == "ends" && len(f.Nodes) > 0:
			need = append(need, "nodes")
		case field == "ends":
			need = append(need, "from", "to")
		default:
			need = append(need, field)
		}
	}
	return need
}

// has reports whether f uses a field of that name, required or optional.
func (k *kind) has(f *Fault, field string) bool {
	return slices.Contains(k.needs(f), field) ||
		slices.Contains(strings.Fields(k.fields), field+"?")
}

// inJSON is a field as users write it.
func inJSON(field string) string {
	if field == "conditions" {
		return `conditions ("dropRequest", "dropReply", "duplicate", "delay", "reorder", ` +
			`"reorderBy", "bandwidth", "queue", "cut" or "hold")`
	}
	return strconv.Quote(field)
}

func orKeep(mode disk.CrashMode) disk.CrashMode { return cmp.Or(mode, disk.Keep) }

// IsClient reports whether a name is a client's.
func IsClient(name string) bool { return strings.HasPrefix(name, "client") }

// onLink reports whether f hits what goes from one name to another.
func (f *Fault) onLink(from, to string) bool {
	if from == to {
		return false
	}
	if len(f.Nodes) > 0 {
		return Among(f.Nodes, from) || Among(f.Nodes, to)
	}
	return Among(f.From, from) && Among(f.To, to)
}

func cutEffect(f *Fault) effect {
	return func(from, to string, c *labrpc.Conditions) { c.Cut = c.Cut || f.onLink(from, to) }
}

func partitionEffect(f *Fault) effect {
	return func(from, to string, c *labrpc.Conditions) {
		hasFrom, hasTo := false, false
		for _, g := range f.Groups {
			a := Among(g, from)
			b := Among(g, to)
			if a && b {
				return
			}
			hasFrom = hasFrom || a
			hasTo = hasTo || b
		}
		c.Cut = c.Cut || (hasFrom && hasTo)
	}
}

// worsen adds a link fault's conditions to c. Probabilities combine as those of independent
// events. The later fault's delay and the smaller bandwidth win.
func worsen(c, by *labrpc.Conditions) {
	either := func(p *float64, q float64) { *p += q - *p*q }
	either(&c.DropRequest, by.DropRequest)
	either(&c.DropReply, by.DropReply)
	either(&c.Duplicate, by.Duplicate)
	if by.Reorder > 0 {
		either(&c.Reorder, by.Reorder)
		c.ReorderBy = by.ReorderBy
	}
	if !by.Delay.IsZero() {
		c.Delay = by.Delay
	}
	c.Cut = c.Cut || by.Cut
	c.Hold = c.Hold || by.Hold
	if by.Bandwidth > 0 && (c.Bandwidth == 0 || by.Bandwidth < c.Bandwidth) {
		c.Bandwidth, c.Queue = by.Bandwidth, by.Queue
	}
}
