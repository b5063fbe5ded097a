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
// page/labs/LAB.json. The tutorial's sentences are stored separately in both languages, and are
// looked up by text keys.
type Script struct {
	// Scenes lists the guided scenes. The playground opens with the first scene.
	Scenes []Scene `json:"scenes,omitempty"`

	// Pauses maps the text key of a hint or suggestion to event patterns. While the page shows
	// that text, the simulation pauses at each matching event.
	Pauses map[string][]play.Cue `json:"pauses,omitempty"`

	// ToggleSetups optionally names two setups that the page presents as a single setup with a
	// toggle: the first for off, the second for on. The toggle's label has the text key
	// play.LAB.switch.
	ToggleSetups []string `json:"switch,omitempty"`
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

	// SelectedNode is the node that the page selects while the sentence is shown. By default, the
	// page selects the action's node, or else the message at which the previous step paused.
	SelectedNode string `json:"select,omitempty"`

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

	// NumMatches is the number of events that must match Until before the simulation pauses. The
	// default is 1.
	NumMatches int `json:"times,omitempty"`

	// ExtraMillis is how many milliseconds the simulation continues after the last matching event.
	ExtraMillis int `json:"ms,omitempty"`

	// UntilVerdict, if set, runs the simulation until its verdict has this state:
	// [play.VerdictBroken] or [play.VerdictWon].
	UntilVerdict play.VerdictState `json:"ends,omitempty"`

	// Speed overrides the lab's default playback speed.
	Speed float64 `json:"speed,omitempty"`
}

// An Action invokes one of the playground's controls, such as "crash". A control that operates on
// a message is applied to the message at which the previous step paused.
type Action struct {
	Op   string         `json:"op"`             // name of the control
	Node string         `json:"node,omitempty"` // target node, if the control needs one
	Args map[string]any `json:"arg,omitempty"`  // arguments, keyed by name
}

// Scripts returns the scripts of all labs, keyed by lab ID.
func Scripts() (map[string]Script, error) {
	names, err := fs.Glob(playgroundFiles, "page/labs/*.json")
	if err != nil {
		return nil, err
	}

	scripts := map[string]Script{}
	for _, name := range names {
		text, err := playgroundFiles.ReadFile(name)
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
