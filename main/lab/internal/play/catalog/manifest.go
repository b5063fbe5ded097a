package catalog

import (
	"fmt"
	"slices"
)

// Manifest is what the page reads as labs.json. Titles, labels and so on are keys of [Texts].
type Manifest struct {
	Version  int               `json:"version"`
	Wasm     string            `json:"wasm,omitempty"`     // the only program's file
	Programs map[string]string `json:"programs,omitempty"` // the files of the [Parts]
	Own      bool              `json:"own"`                // the code is the user's
	Code     map[string]string `json:"code,omitempty"`     // then its files, by path
	Labs     []object          `json:"labs"`

	keys []string
}

type object = map[string]any

// NewManifest describes labs. It has no programs yet.
func NewManifest(labs []*Lab) *Manifest {
	m := &Manifest{Version: 1}
	for _, l := range labs {
		var controls, setups []object
		for _, c := range BuiltIn {
			controls = append(controls, m.control("play", c))
		}
		for _, c := range l.Controls {
			controls = append(controls, m.control("play."+l.ID, c))
		}
		for _, s := range l.Setups {
			setups = append(setups, m.setup(l, s))
		}
		m.Labs = append(m.Labs, object{"id": l.ID, "title": m.key("play.%s.title", l.ID),
			"about": m.key("play.%s.about", l.ID), "speed": l.Speed, "controls": controls,
			"setups": setups})
	}
	return m
}

// Keys returns the keys of all texts that the manifest names.
func (m *Manifest) Keys() []string { return slices.Compact(slices.Sorted(slices.Values(m.keys))) }

func (m *Manifest) key(format string, args ...any) string {
	key := fmt.Sprintf(format, args...)
	m.keys = append(m.keys, key)
	return key
}

func (m *Manifest) control(area string, c Control) object {
	label := m.key("%s.op.%s", area, c.Op)
	fields := []object{}
	for _, f := range c.Fields {
		options := []object{}
		for _, o := range f.Options {
			options = append(options,
				object{"value": o, "label": m.key("%s.%s.%s", label, f.Name, o)})
		}
		fields = append(fields, object{"name": f.Name, "label": m.key("%s.%s", label, f.Name),
			"kind": f.Kind, "min": f.Min, "max": f.Max, "default": f.Default, "options": options})
	}
	return object{"op": c.Op, "label": label, "on": c.On, "query": c.Query, "fields": fields}
}

func (m *Manifest) setup(l *Lab, s Setup) object {
	area := fmt.Sprintf("play.%s.%s", l.ID, s.ID)
	hints := []string{}
	for i := range s.Hints {
		hints = append(hints, m.key("%s.hint%d", area, i+1))
	}
	o := object{"id": s.ID, "title": m.key("%s.title", area), "about": m.key("%s.about", area),
		"env": l.Env(&s), "challenge": s.Challenge(), "hints": hints,
		"without": append([]string{}, s.Without...)}
	if s.Challenge() {
		o["won"], o["solution"] = m.key("%s.won", area), l.Solution(&s)
	}
	return o
}

// Solution returns the file with the solution of a challenge, below package playgrounds and below
// the page.
func (l *Lab) Solution(s *Setup) string { return "solutions/" + l.ID + "/" + s.ID + ".case" }
