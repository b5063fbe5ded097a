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
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/play/catalog"
)

// Action is the use of a control.
type Action struct {
	At      time.Duration  `json:"at"`
	Op      string         `json:"op"`
	Node    string         `json:"node,omitempty"`
	Message string         `json:"message,omitempty"` // the ID of a message in flight
	Arg     map[string]any `json:"arg,omitempty"`     // int, string or []string, by field
}

// Int returns a field of that kind, or 0.
func (a Action) Int(field string) int {
	n, _ := a.Arg[field].(int)
	return n
}

// Text returns a field with a text, a choice or a node, or "".
func (a Action) Text(field string) string {
	s, _ := a.Arg[field].(string)
	return s
}

// Nodes returns a field of that kind, or nil.
func (a Action) Nodes(field string) []string {
	names, _ := a.Arg[field].([]string)
	return names
}

// operation returns the action as a case has it.
func (a Action) operation() sim.Operation {
	op := sim.Operation{At: a.At, Op: a.Op, Node: a.Node}
	arg := map[string]any{}
	maps.Copy(arg, a.Arg)
	if a.Message != "" {
		arg["message"] = a.Message
	}
	if len(arg) > 0 {
		op.Arg, _ = json.Marshal(arg) // of numbers and texts
	}
	return op
}

// actionOf is the reverse of operation.
func actionOf(op sim.Operation) (Action, *Text) {
	a := Action{At: op.At, Op: op.Op, Node: op.Node}
	if op.Arg != nil && json.Unmarshal(op.Arg, &a.Arg) != nil {
		return a, Say("play.error.field", "op", short(op.Op), "field", "arg")
	}
	if id, ok := a.Arg["message"].(string); ok {
		a.Message = id
		delete(a.Arg, "message")
	}
	return a, nil
}

// check checks an action against the controls, as far as that is possible without a world. It
// gives the arguments their types, and adds the defaults.
func (a *Action) check(controls []catalog.Control) (*catalog.Control, *Text) {
	i := slices.IndexFunc(controls, func(c catalog.Control) bool { return c.Op == a.Op })
	if i < 0 {
		return nil, Say("play.error.op", "op", short(a.Op))
	}
	c := &controls[i]
	wrong := func(field string) *Text {
		return Say("play.error.field", "op", a.Op, "field", short(field))
	}
	outside := func(key string, f catalog.Field) *Text { // the page finds the field's label by op
		return Say(key, "op", a.Op, "field", f.Name, "min", f.Min, "max", f.Max)
	}
	if (a.Node != "") != (c.On == catalog.Node) {
		return nil, wrong("node")
	}
	if (a.Message != "") != (c.On == catalog.Message) {
		return nil, wrong("message")
	}
	arg := map[string]any{}
	for _, f := range c.Fields {
		given, ok := a.Arg[f.Name]
		if !ok {
			given = f.Default
		}
		if arg[f.Name], ok = valueOf(f, given); ok {
			continue
		}
		switch f.Kind {
		case catalog.Int:
			return nil, outside("play.error.range", f)
		case catalog.Text, catalog.LongText:
			return nil, outside("play.error.length", f)
		}
		return nil, wrong(f.Name)
	}
	for _, name := range slices.Sorted(maps.Keys(a.Arg)) {
		if arg[name] == nil {
			return nil, wrong(name)
		}
	}
	a.Arg = arg
	return c, nil
}

// valueOf converts a value of JSON, or of the field's own type.
func valueOf(f catalog.Field, given any) (value any, ok bool) {
	switch v := given.(type) {
	case float64:
		if v == math.Trunc(v) && math.Abs(v) <= math.MaxInt32 {
			return valueOf(f, int(v))
		}
	case int:
		return v, f.Kind == catalog.Int && f.Min <= v && v <= f.Max
	case string:
		fits := f.Min <= len(v) && len(v) <= f.Max
		return v, f.Kind == catalog.OneNode || (f.Kind == catalog.LongText && fits) ||
			(f.Kind == catalog.Text && fits && !strings.ContainsAny(v, "\r\n")) ||
			(f.Kind == catalog.Choice && slices.Contains(f.Options, v))
	case []any:
		names := make([]string, len(v))
		for i := range v {
			names[i] = fmt.Sprint(v[i])
		}
		return valueOf(f, names)
	case []string:
		return slices.Compact(slices.Sorted(slices.Values(v))),
			f.Kind == catalog.Nodes && len(v) > 0
	}
	return nil, false
}

// short makes a user's text fit into a message.
func short(text string) string { return clip(text, 60) }

func clip(text string, most int) string {
	if runes := []rune(text); len(runes) > most {
		text = string(runes[:most]) + "…"
	}
	return trace.Printable(text)
}
