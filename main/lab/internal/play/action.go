package play

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/main/lab/internal/play/catalog"
)

// An Action is one invocation of a [catalog.Control], such as crashing a particular node.
type Action struct {
	At      time.Duration  `json:"at"`                // virtual time
	Op      string         `json:"op"`                // name of the control
	Node    string         `json:"node,omitempty"`    // the target, for a control on nodes
	Message string         `json:"message,omitempty"` // the target's ID, for a control on messages
	Args    map[string]any `json:"arg,omitempty"`     // arguments by name: int, string or []string
}

// Int returns the named integer argument, or 0 if there is none.
func (a Action) Int(field string) int {
	n, _ := a.Args[field].(int)
	return n
}

// Text returns the named string argument (a text, a choice or a node), or "" if there is none.
func (a Action) Text(field string) string {
	s, _ := a.Args[field].(string)
	return s
}

// Nodes returns the named list of nodes, or nil if there is none.
func (a Action) Nodes(field string) []string {
	names, _ := a.Args[field].([]string)
	return names
}

// toOperation converts the action to the form that is stored in case files (saved sessions). That
// form has no field for a message ID, so the ID becomes the argument "message".
func (a Action) toOperation() sim.Operation {
	args := map[string]any{}
	maps.Copy(args, a.Args)
	if a.Message != "" {
		args["message"] = a.Message
	}

	op := sim.Operation{At: a.At, Op: a.Op, Node: a.Node}
	if len(args) > 0 {
		op.Arg, _ = json.Marshal(args) // marshaling integers and strings cannot fail
	}
	return op
}

// actionFromOperation is the inverse of [Action.toOperation]. The caller must still validate the
// result with [Action.normalize].
func actionFromOperation(op sim.Operation) (Action, *Text) {
	action := Action{At: op.At, Op: op.Op, Node: op.Node}
	if op.Arg == nil {
		return action, nil
	}
	if err := json.Unmarshal(op.Arg, &action.Args); err != nil {
		return action, errBadField(op.Op, "arg")
	}
	if id, ok := action.Args["message"].(string); ok {
		action.Message = id
		delete(action.Args, "message")
	}
	return action, nil
}

// normalize checks that the action is a well-formed use of one of the controls, and returns that
// control. It converts the arguments to their Go types, and fills in default values. Like all
// errors in this package, its error is a localizable [Text].
func (a *Action) normalize(controls []catalog.Control) (*catalog.Control, *Text) {
	i := slices.IndexFunc(controls, func(c catalog.Control) bool { return c.Op == a.Op })
	if i < 0 {
		return nil, errUnknownOp(a.Op)
	}
	control := &controls[i]

	needsNode := control.Target == catalog.Node
	if hasNode := a.Node != ""; hasNode != needsNode {
		return nil, errBadField(a.Op, "node")
	}
	needsMessage := control.Target == catalog.Message
	if hasMessage := a.Message != ""; hasMessage != needsMessage {
		return nil, errBadField(a.Op, "message")
	}

	args := map[string]any{}
	for _, field := range control.Fields {
		value, ok := a.Args[field.Name]
		if !ok {
			value = field.Default
		}
		value = normalizeValue(value)
		if !isValidValue(field, value) {
			return nil, errBadValue(a.Op, field)
		}
		args[field.Name] = value
	}
	for _, name := range slices.Sorted(maps.Keys(a.Args)) {
		if _, isKnown := args[name]; !isKnown {
			return nil, errBadField(a.Op, name)
		}
	}
	a.Args = args
	return control, nil
}

// normalizeValue converts a whole JSON number to an int, and a list to a sorted []string without
// duplicates. Other values are returned unchanged.
func normalizeValue(value any) any {
	switch value := value.(type) {
	case float64:
		if value == math.Trunc(value) && math.Abs(value) <= math.MaxInt32 {
			return int(value)
		}
	case []any:
		names := make([]string, len(value))
		for i, item := range value {
			names[i] = fmt.Sprint(item)
		}
		return normalizeValue(names)
	case []string:
		return slices.Compact(slices.Sorted(slices.Values(value)))
	}
	return value
}

// isValidValue reports whether a normalized value has the type and range that field requires.
func isValidValue(field catalog.Field, value any) bool {
	inRange := func(n int) bool { return field.Min <= n && n <= field.Max }
	text, isText := value.(string)
	switch field.Kind {
	case catalog.Int:
		n, isInt := value.(int)
		return isInt && inRange(n)
	case catalog.Text:
		return isText && inRange(len(text)) && !strings.ContainsAny(text, "\r\n")
	case catalog.LongText:
		return isText && inRange(len(text))
	case catalog.Choice:
		return isText && slices.Contains(field.Options, text)
	case catalog.OneNode:
		return isText
	case catalog.Nodes:
		names, _ := value.([]string)
		return len(names) > 0
	default:
		return false
	}
}

func errUnknownOp(op string) *Text { return NewText("play.error.op", "op", excerpt(op)) }

// errBadField returns the error for a field of an action that is missing, unexpected or malformed.
func errBadField(op, field string) *Text {
	return NewText("play.error.field", "op", excerpt(op), "field", excerpt(field))
}

// errBadValue returns the error for an invalid argument, with the permitted range if there is one.
// The web page needs op to look up the field's label.
func errBadValue(op string, field catalog.Field) *Text {
	args := []any{"op", op, "field", field.Name, "min", field.Min, "max", field.Max}
	switch field.Kind {
	case catalog.Int:
		return NewText("play.error.range", args...)
	case catalog.Text, catalog.LongText:
		return NewText("play.error.length", args...)
	case catalog.Nodes:
		return NewText("play.error.nobody", args...)
	default:
		return errBadField(op, field.Name)
	}
}
