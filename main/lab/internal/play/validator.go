package play

import (
	"slices"

	"6.824/labrpc"
	"6.824/main/lab/internal/play/catalog"
)

// A validator decides which actions are possible in a paused world. It caches the world's nodes
// and messages, so it must not be used after the world resumes.
type validator struct {
	world      *Playground
	nodes      []string        // names of all nodes
	messages   []labrpc.Event  // all messages in flight
	isInFlight map[string]bool // keyed by message ID
}

func (p *Playground) newValidator() *validator {
	messages := p.Net().InFlight()
	isInFlight := map[string]bool{}
	for _, message := range messages {
		isInFlight[messageID(message)] = true
	}
	return &validator{
		world:      p,
		nodes:      p.nodeNames(messages),
		messages:   messages,
		isInFlight: isInFlight,
	}
}

// allowedOps returns the names of the controls (operations such as "crash") that can currently be
// applied to one node or message. target is [catalog.Node] or [catalog.Message], and action.Node
// or action.Message identifies the object. action.Op is ignored.
func (v *validator) allowedOps(controls []catalog.Control, target catalog.Target,
	action Action) []string {
	ops := []string{} // encoded as [] rather than null
	for i := range controls {
		control := &controls[i]
		action.Op = control.Op
		if control.Target == target && v.validate(control, action) == nil {
			ops = append(ops, control.Op)
		}
	}
	return ops
}

// validate returns the reason why an action of the given control is impossible, or nil. If
// action.Args is nil, the arguments are not checked.
func (v *validator) validate(control *catalog.Control, action Action) *Text {
	for _, name := range referencedNodes(control, action) {
		if !slices.Contains(v.nodes, name) {
			return NewText("play.error.node", "node", excerpt(name))
		}
	}
	if control.Target == catalog.Message && !v.isInFlight[action.Message] {
		return NewText("play.error.message", "message", excerpt(action.Message))
	}
	if !v.hasEffect(action) {
		return NewText("play.error.now", "op", action.Op)
	}
	if v.world.lab.Validate != nil {
		return v.world.lab.Validate(action)
	}
	return nil
}

// referencedNodes returns the nodes that an action names as its target or in its arguments.
func referencedNodes(control *catalog.Control, action Action) []string {
	var names []string
	if control.Target == catalog.Node {
		names = append(names, action.Node)
	}
	for _, field := range control.Fields {
		if field.Kind == catalog.OneNode && action.Args != nil {
			names = append(names, action.Text(field.Name))
		}
		names = append(names, action.Nodes(field.Name)...)
	}
	return names
}

// hasEffect returns false for a built-in action that would change nothing, such as crashing a
// machine that is already down.
func (v *validator) hasEffect(action Action) bool {
	machine := v.world.Machine(action.Node) // nil if the node is not a machine
	isUp := machine != nil && machine.Up()
	cuts := &v.world.cuts // the active network faults

	switch action.Op {
	case "crash":
		return isUp
	case "restart":
		return machine != nil && !isUp
	case "pause":
		return isUp && !machine.Paused()
	case "resume":
		return isUp && machine.Paused()
	case "timeout":
		return isUp && !machine.Paused() && v.world.pendingTimer(machine) != nil
	case "isolate":
		return !cuts.contains(func(c cut) bool { return c.isolates(action.Node) })
	case "rejoin":
		return cuts.contains(func(c cut) bool { return c.targets(action.Node) })
	case "cut":
		peer := action.Text("to")
		if peer == "" {
			return true // the user has not chosen a peer yet
		}
		isCut := cuts.contains(func(c cut) bool { return c.cutsLink(action.Node, peer) })
		return peer != action.Node && !isCut
	case "partition":
		return len(action.Nodes("side")) < len(v.nodes)
	default:
		return true
	}
}
