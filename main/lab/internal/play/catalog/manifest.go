package catalog

import (
	"fmt"
	"slices"
)

// A Manifest describes the playgrounds to the web page, which loads it as labs.json. Titles,
// labels and hints appear as keys of [Texts]. The page's protocol.d.ts declares the full schema.
type Manifest struct {
	Version int `json:"version"`

	// Wasm is the file name of the program, if there is only one. Otherwise, Programs maps each of
	// the [Programs] to its file name.
	Wasm     string            `json:"wasm,omitempty"`
	Programs map[string]string `json:"programs,omitempty"`

	// Own is true if the program runs the user's code. Code then maps the paths of the user's
	// source files to their contents.
	Own  bool              `json:"own"`
	Code map[string]string `json:"code,omitempty"`

	Labs []jsonObject `json:"labs"`

	keys []string // the text keys that Labs refers to
}

type jsonObject = map[string]any

// NewManifest returns a manifest for labs. The caller must fill in Wasm or Programs.
func NewManifest(labs []*Lab) *Manifest {
	manifest := &Manifest{Version: 1}
	for _, lab := range labs {
		manifest.Labs = append(manifest.Labs, manifest.describeLab(lab))
	}
	return manifest
}

// Keys returns the sorted text keys that the manifest refers to, so that a test can verify that
// they all exist.
func (m *Manifest) Keys() []string { return slices.Compact(slices.Sorted(slices.Values(m.keys))) }

// registerKey adds key to the result of [Manifest.Keys], and returns key.
func (m *Manifest) registerKey(key string) string {
	m.keys = append(m.keys, key)
	return key
}

// describeLab returns the JSON form of a lab, with all its controls and setups.
func (m *Manifest) describeLab(lab *Lab) jsonObject {
	keyPrefix := "play." + lab.ID
	var controls, setups []jsonObject
	for _, control := range BuiltIn {
		controls = append(controls, m.describeControl("play", control))
	}
	for _, control := range lab.Controls {
		controls = append(controls, m.describeControl(keyPrefix, control))
	}
	for _, setup := range lab.Setups {
		setups = append(setups, m.describeSetup(lab, &setup))
	}
	return jsonObject{
		"id":       lab.ID,
		"title":    m.registerKey(keyPrefix + ".title"),
		"about":    m.registerKey(keyPrefix + ".about"),
		"speed":    lab.Speed,
		"controls": controls,
		"setups":   setups,
	}
}

// describeControl returns the JSON form of a control. Its label has a key like "play.raft.op.put".
func (m *Manifest) describeControl(keyPrefix string, control Control) jsonObject {
	label := m.registerKey(keyPrefix + ".op." + control.Op)
	fields := []jsonObject{}
	for _, field := range control.Fields {
		fields = append(fields, m.describeField(label, field))
	}
	return jsonObject{
		"op":     control.Op,
		"label":  label,
		"on":     control.Target,
		"query":  control.IsQuery,
		"fields": fields,
	}
}

// describeField returns the JSON form of a field. Its label's key extends the key of its control.
func (m *Manifest) describeField(controlKey string, field Field) jsonObject {
	label := m.registerKey(controlKey + "." + field.Name)
	options := []jsonObject{}
	for _, option := range field.Options {
		optionLabel := m.registerKey(label + "." + option)
		options = append(options, jsonObject{"value": option, "label": optionLabel})
	}
	return jsonObject{
		"name":    field.Name,
		"label":   label,
		"kind":    field.Kind,
		"min":     field.Min,
		"max":     field.Max,
		"default": field.Default,
		"options": options,
	}
}

// describeSetup returns the JSON form of a setup.
func (m *Manifest) describeSetup(lab *Lab, setup *Setup) jsonObject {
	keyPrefix := "play." + lab.ID + "." + setup.ID
	hints := []string{}
	for i := range setup.NumHints {
		hints = append(hints, m.registerKey(fmt.Sprintf("%s.hint%d", keyPrefix, i+1)))
	}
	description := jsonObject{
		"id":        setup.ID,
		"title":     m.registerKey(keyPrefix + ".title"),
		"about":     m.registerKey(keyPrefix + ".about"),
		"env":       lab.Env(setup),
		"challenge": setup.IsChallenge(),
		"hints":     hints,
		"without":   append([]string{}, setup.DisabledOps...), // encoded as [] rather than null
	}
	if setup.IsChallenge() {
		description["won"] = m.registerKey(keyPrefix + ".won")
		description["solution"] = lab.SolutionFile(setup)
	}
	return description
}
