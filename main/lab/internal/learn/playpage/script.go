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

// Script is how the page guides through a lab. It is the file page/labs/LAB.json.
type Script struct {
	// Scenes are guided scenes. The lab opens with the first.
	Scenes []Scene `json:"scenes,omitempty"`
	// Pauses stop time while a text is shown, by the key of that hint or thing to try.
	Pauses map[string][]play.Cue `json:"pauses,omitempty"`
	// Switch names two setups that the page offers as one, with the switch play.LAB.switch: off
	// and on.
	Switch []string `json:"switch,omitempty"`
}

// Scene is a guided run of a setup. Its title is the text play.LAB.SCENE.title.
type Scene struct {
	ID    string `json:"id"`
	Setup string `json:"setup"`
	Steps []Step `json:"steps"`
}

// Step is a sentence, the text play.LAB.SCENE.STEP, and a button. Time stands still until the user
// presses the button. Then the action happens, time runs, and the next step begins. The last step
// has only its sentence.
type Step struct {
	ID string `json:"id"`
	// Select is the node that the sentence is about. By default it is the action's node, or else
	// the message at which the step before has stopped.
	Select string `json:"select,omitempty"`
	// Look has CSS selectors for the parts of the picture that the sentence is about. The page
	// rings them, and the browser's test fails if one is missing.
	Look []string `json:"look,omitempty"`

	// Do is the action, whose label the sentence must quote. Without one, the button says "Next".
	Do *Action `json:"do,omitempty"`
	// Edit names the fields of the action that the user may change.
	Edit []string `json:"edit,omitempty"`

	// Time runs until Times events (by default, one) have met the cue Until, and for MS
	// milliseconds more. With Ends, it runs until the verdict is that: "broken" or "won".
	Until play.Cue `json:"until,omitempty"`
	Times int      `json:"times,omitempty"`
	MS    int      `json:"ms,omitempty"`
	Ends  string   `json:"ends,omitempty"`
	Speed float64  `json:"speed,omitempty"` // by default, the lab's
}

// Action is the use of a control. One for messages applies to the message at which the step before
// has stopped.
type Action struct {
	Op   string         `json:"op"`
	Node string         `json:"node,omitempty"`
	Arg  map[string]any `json:"arg,omitempty"`
}

// Scripts returns the scripts by the IDs of their labs.
func Scripts() (map[string]Script, error) {
	names, _ := fs.Glob(files, "page/labs/*.json") // the pattern is valid
	all := map[string]Script{}
	for _, name := range names {
		text, err := files.ReadFile(name)
		if err != nil {
			return nil, err
		}
		var s Script
		d := json.NewDecoder(bytes.NewReader(text))
		d.DisallowUnknownFields()
		if err := d.Decode(&s); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		all[strings.TrimSuffix(path.Base(name), ".json")] = s
	}
	return all, nil
}
