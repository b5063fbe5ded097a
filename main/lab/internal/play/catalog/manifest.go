package catalog

import (
	"fmt"
	"slices"
)

// A Manifest describes the playgrounds to the web page, which loads it as labs.json. Titles,
// labels and hints appear as keys of [Texts]. The page's protocol.d.ts declares the full schema.
type Manifest struct {
	Version int `json:"version"`

	// WasmFile is the file name of the WebAssembly program, if there is only one. Otherwise,
	// ProgramFiles maps the name of each program (see [Programs]) to its file name.
	WasmFile     string            `json:"wasm,omitempty"`
	ProgramFiles map[string]string `json:"programs,omitempty"`

	// IsStudentCode is true if the program runs a student's code. SourceFiles then maps the paths
	// of the student's files to their contents.
	IsStudentCode bool              `json:"own"`
	SourceFiles   map[string]string `json:"code,omitempty"`

	Labs []labJSON `json:"labs"`

	textKeys []string // the text keys that Labs refers to
}

// labJSON is the JSON form of a [Lab].
type labJSON struct {
	ID       string        `json:"id"`
	TitleKey string        `json:"title"`
	AboutKey string        `json:"about"`
	Speed    float64       `json:"speed"`
	Controls []controlJSON `json:"controls"`
	Setups   []setupJSON   `json:"setups"`
}

// controlJSON is the JSON form of a [Control].
type controlJSON struct {
	Op       string      `json:"op"`
	LabelKey string      `json:"label"`
	Target   Target      `json:"on"`
	IsQuery  bool        `json:"query"`
	Fields   []fieldJSON `json:"fields"`
}

// fieldJSON is the JSON form of a [Field].
type fieldJSON struct {
	Name     string       `json:"name"`
	LabelKey string       `json:"label"`
	Kind     Kind         `json:"kind"`
	Min      int          `json:"min"`
	Max      int          `json:"max"`
	Default  any          `json:"default"`
	Options  []optionJSON `json:"options"`
}

// optionJSON is the JSON form of one permitted value of a [Choice] field.
type optionJSON struct {
	Value    string `json:"value"`
	LabelKey string `json:"label"`
}

// setupJSON is the JSON form of a [Setup].
type setupJSON struct {
	ID          string            `json:"id"`
	TitleKey    string            `json:"title"`
	AboutKey    string            `json:"about"`
	Env         map[string]string `json:"env"`
	IsChallenge bool              `json:"challenge"`
	HintKeys    []string          `json:"hints"`
	DisabledOps []string          `json:"without"`

	// These fields are set only for a challenge.
	WinMessageKey string `json:"won,omitempty"`
	SolutionFile  string `json:"solution,omitempty"`
}

// NewManifest returns a manifest for labs. The caller must fill in WasmFile or ProgramFiles.
func NewManifest(labs []*Lab) *Manifest {
	manifest := &Manifest{Version: 1}
	for _, lab := range labs {
		manifest.Labs = append(manifest.Labs, manifest.describeLab(lab))
	}
	return manifest
}

// Keys returns the sorted text keys that the manifest refers to, so that a test can verify that
// they all exist.
func (m *Manifest) Keys() []string {
	return slices.Compact(slices.Sorted(slices.Values(m.textKeys)))
}

// registerKey adds key to the result of [Manifest.Keys], and returns key.
func (m *Manifest) registerKey(key string) string {
	m.textKeys = append(m.textKeys, key)
	return key
}

// describeLab returns the JSON form of a lab, with all its controls and setups.
func (m *Manifest) describeLab(lab *Lab) labJSON {
	keyPrefix := "play." + lab.ID
	var controls []controlJSON
	var setups []setupJSON
	for _, control := range BuiltInControls {
		controls = append(controls, m.describeControl("play", control))
	}
	for _, control := range lab.Controls {
		controls = append(controls, m.describeControl(keyPrefix, control))
	}
	for _, setup := range lab.Setups {
		setups = append(setups, m.describeSetup(lab, &setup))
	}
	return labJSON{
		ID:       lab.ID,
		TitleKey: m.registerKey(keyPrefix + ".title"),
		AboutKey: m.registerKey(keyPrefix + ".about"),
		Speed:    lab.Speed,
		Controls: controls,
		Setups:   setups,
	}
}

// describeControl returns the JSON form of a control. Its label has a key like "play.raft.op.put".
func (m *Manifest) describeControl(keyPrefix string, control Control) controlJSON {
	label := m.registerKey(keyPrefix + ".op." + control.Op)
	fields := []fieldJSON{}
	for _, field := range control.Fields {
		fields = append(fields, m.describeField(label, field))
	}
	return controlJSON{
		Op:       control.Op,
		LabelKey: label,
		Target:   control.Target,
		IsQuery:  control.IsQuery,
		Fields:   fields,
	}
}

// describeField returns the JSON form of a field. Its label's key extends the key of its control.
func (m *Manifest) describeField(controlKey string, field Field) fieldJSON {
	label := m.registerKey(controlKey + "." + field.Name)
	options := []optionJSON{}
	for _, option := range field.Options {
		optionLabel := m.registerKey(label + "." + option)
		options = append(options, optionJSON{Value: option, LabelKey: optionLabel})
	}
	return fieldJSON{
		Name:     field.Name,
		LabelKey: label,
		Kind:     field.Kind,
		Min:      field.Min,
		Max:      field.Max,
		Default:  field.Default,
		Options:  options,
	}
}

// describeSetup returns the JSON form of a setup.
func (m *Manifest) describeSetup(lab *Lab, setup *Setup) setupJSON {
	keyPrefix := "play." + lab.ID + "." + setup.ID
	hints := []string{}
	for i := range setup.NumHints {
		hints = append(hints, m.registerKey(fmt.Sprintf("%s.hint%d", keyPrefix, i+1)))
	}
	description := setupJSON{
		ID:          setup.ID,
		TitleKey:    m.registerKey(keyPrefix + ".title"),
		AboutKey:    m.registerKey(keyPrefix + ".about"),
		Env:         lab.Env(setup),
		IsChallenge: setup.IsChallenge(),
		HintKeys:    hints,
		DisabledOps: append([]string{}, setup.DisabledOps...), // encoded as [] rather than null
	}
	if setup.IsChallenge() {
		description.WinMessageKey = m.registerKey(keyPrefix + ".won")
		description.SolutionFile = lab.SolutionFile(setup)
	}
	return description
}
