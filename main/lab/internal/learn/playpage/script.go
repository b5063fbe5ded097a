package playpage

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"6.824/main/lab/internal/play"
)

// A Script describes the guided tutorial of one lab's playground. It is read from the file
// page/labs/LAB.json.
type Script struct {
	// Scenes lists the guided scenes. The playground opens with the first scene.
	Scenes []Scene `json:"scenes,omitempty"`

	// Pauses maps the key of a hint or suggestion to event patterns. While the page shows that
	// text, the simulation pauses at each matching event.
	Pauses map[string][]play.Cue `json:"pauses,omitempty"`

	// Switch optionally names two setups that the page presents as a single setup with a toggle:
	// the first for off, the second for on. The toggle's label has the text key play.LAB.switch.
	Switch []string `json:"switch,omitempty"`
}

// A Scene walks the user through a simulation step by step. Setup is the ID of the initial
// configuration; see package catalog. The title has the text key play.LAB.SCENE.title.
type Scene struct {
	ID    string `json:"id"`
	Setup string `json:"setup"`
	Steps []Step `json:"steps"`
}

// A Step shows one sentence, which has the text key play.LAB.SCENE.STEP, and a button. The
// simulation is paused until the user presses the button. The page then performs the action, runs
// the simulation for a while, and shows the next step. The last step of a scene has no button.
type Step struct {
	ID string `json:"id"`

	// Select is the node to select while the sentence is shown. The default is the action's node,
	// or else the message at which the previous step paused.
	Select string `json:"select,omitempty"`

	// Highlight lists CSS selectors for the elements to highlight. The browser test fails if a
	// selector matches nothing.
	Highlight []string `json:"look,omitempty"`

	// Action is the action that the button performs. The sentence must quote the action's label.
	// If there is no action, the button is labeled "Next".
	Action *Action `json:"do,omitempty"`

	// EditableArgs lists the arguments of the action that the user may change.
	EditableArgs []string `json:"edit,omitempty"`

	// Until is a pattern for the event at which the simulation pauses again.
	Until play.Cue `json:"until,omitempty"`

	// Times is the number of events that must match Until. The default is 1.
	Times int `json:"times,omitempty"`

	// ExtraMillis is how many milliseconds the simulation continues after those events.
	ExtraMillis int `json:"ms,omitempty"`

	// UntilVerdict, if set, runs the simulation until its verdict has this state: "broken" or
	// "won".
	UntilVerdict string `json:"ends,omitempty"`

	// Speed overrides the lab's default playback speed.
	Speed float64 `json:"speed,omitempty"`
}

// An Action invokes one of the playground's controls, such as "crash". A control that operates on
// a message is applied to the message at which the previous step paused.
type Action struct {
	Op   string         `json:"op"`             // name of the control
	Node string         `json:"node,omitempty"` // target node, if the control needs one
	Arg  map[string]any `json:"arg,omitempty"`  // arguments, keyed by name
}

// Scripts returns the scripts of all labs, keyed by lab ID.
func Scripts() (map[string]Script, error) {
	names, err := fs.Glob(files, "page/labs/*.json")
	if err != nil {
		return nil, err
	}

	scripts := map[string]Script{}
	for _, name := range names {
		text, err := files.ReadFile(name)
		if err != nil {
			return nil, err
		}
		decoder := json.NewDecoder(bytes.NewReader(text))
		decoder.DisallowUnknownFields()
		var script Script
		if err := decoder.Decode(&script); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		lab := strings.TrimSuffix(path.Base(name), ".json")
		scripts[lab] = script
	}
	return scripts, nil
}
