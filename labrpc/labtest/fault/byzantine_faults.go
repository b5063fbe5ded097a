package fault

import (
	"fmt"
	"slices"
	"strings"

	"6.824/labrpc"
)

// byzantineKinds defines the faults that make machines violate their protocol.
//
// A lie changes only one value in a message, because protocols ignore nonsense but are fooled by
// messages that are almost right (Winter et al., "Randomized Testing of Byzantine Fault Tolerant
// Algorithms", OOPSLA 2023). A twin is a second machine with the same identity, so that one node
// appears to send conflicting messages (Bano et al., "Twins: BFT Systems Made Robust", OPODIS
// 2021).
var byzantineKinds = map[string]*kind{
	KindLie: {
		doc: "messages from the senders to the receivers are falsified; n selects " +
			"which field changes, and how",
		fields:    []fieldUse{required(fieldFrom), required(fieldTo), required(fieldN)},
		byzantine: true,
		check: func(f *Fault) error {
			if f.N < 1 {
				return fmt.Errorf("n chooses a lie, from 1, not %d", f.N)
			}
			return nil
		},
	},
	KindTwin: {
		doc: "each node gets a twin, a second machine with the same identity and an " +
			"empty disk; the twin's name ends in '",
		fields:    []fieldUse{required(fieldNodes)},
		byzantine: true,
		begin: func(a *Active, f *Fault, node string) {
			a.stage.Count(HitCounter(f.Kind))
			a.stage.SetTwin(node, true)
		},
		end: func(a *Active, _ *Fault, node string) {
			a.stage.SetTwin(node, a.hasFault(node, KindTwin))
		},
	},
}

const twinSuffix = "'"

// TwinOf returns the name of a machine's twin, such as "pbft/0'" for "pbft/0".
func TwinOf(name string) string { return name + twinSuffix }

// Liar reports whether f makes the named machine Byzantine. The name of a twin is treated like the
// name of the machine that it duplicates.
func (f *Fault) Liar(name string) bool {
	spec := kinds[f.Kind]
	if spec == nil || !spec.byzantine {
		return false
	}
	name = strings.TrimSuffix(name, twinSuffix)
	return Among(f.Nodes, name) || Among(f.From, name)
}

// A messageClass groups the messages of one sender that have the same type.
type messageClass struct {
	sender  string
	method  string
	isReply bool
}

// maxRememberedMessages is the number of recent messages that are kept for each class. A lie can
// replace a value with the corresponding value from one of these messages.
const maxRememberedMessages = 8

// Lie falsifies m, a message in transit. It tries the active lie faults in order, and stops at the
// first one that changes m. It returns a description of the change, such as "Term is 4, not 3", or
// "" if m is unchanged.
func (a *Active) Lie(m *labrpc.Message) (changed string) {
	from, to := m.From, m.To
	if m.Reply { // From and To name the caller and the server, even in a reply.
		from, to = to, from
	}
	class := messageClass{sender: from, method: m.Method, isReply: m.Reply}

	a.mu.Lock()
	defer a.mu.Unlock()
	earlier := a.sentByLiars[class]
	for _, f := range a.faults {
		if f.Kind != KindLie || !f.selects(from, to) {
			continue
		}
		description := falsify(m.Body, f.N, earlier)
		if description != "" {
			return description
		}
	}

	// Remember the truthful message as material for later lies.
	if len(earlier) == maxRememberedMessages {
		earlier = slices.Delete(earlier, 0, 1)
	}
	a.sentByLiars[class] = append(earlier, m.Body)
	return ""
}
