package tour

import (
	"slices"
	"strings"

	"6.824/main/internal/screen"
)

// hintOpening is the first block of the collapsed <details> element that holds a hint.
const hintOpening = "<details>\n<summary>Hint</summary>\n"

// InsertHints inserts a collapsed hint above the answer of each exercise, and replaces any hint
// that is already there. An exercise is a simulator run of code with a deliberate bug, and its
// answer is the next <details> element.
//
// hintFor returns the text of the hint for a run. If several exercises would get the same text,
// only the first gets a hint.
func (t *Tour) InsertHints(hintFor func(*Run) string) {
	const lineWidth = 99
	seen := map[string]bool{}
	for i := 0; i < len(t.blocks); i++ { // the loop body changes the number of blocks
		run := t.blocks[i].run
		if run == nil || run.Mutant == "" { // not an exercise
			continue
		}
		text := screen.Wrap(hintFor(run), lineWidth, "\n") + "\n"
		hint := []block{
			{kind: htmlBlock, text: hintOpening},
			{kind: proseBlock, text: text},
			{kind: htmlBlock, text: "</details>\n"},
		}

		offset := slices.IndexFunc(t.blocks[i:], opensDetails)
		if offset < 0 {
			continue // the exercise has no answer
		}
		position := i + offset
		if t.blocks[position].text == hintOpening {
			t.blocks = slices.Delete(t.blocks, position, position+len(hint))
		}
		if !seen[text] {
			seen[text] = true
			t.blocks = slices.Insert(t.blocks, position, hint...)
		}
	}
}

// opensDetails reports whether b starts a <details> element.
func opensDetails(b block) bool {
	return b.kind == htmlBlock && strings.HasPrefix(b.text, "<details>")
}
