package tour

import (
	"slices"
	"strings"

	"6.824/main/internal/screen"
)

const hintBegins = "<details>\n<summary>Hint</summary>\n"

// Hint puts hints above the answers of exercises, folded away like these. on returns the hint on
// the check that a run fails. It is given once: an exercise that fails the same check has none.
func (t *Tour) Hint(on func(*Run) string) {
	given := map[string]bool{}
	for i := 0; i < len(t.blocks); i++ {
		r := t.blocks[i].run
		if r == nil || r.Mutant == "" {
			continue
		}
		text := screen.Wrap(on(r), 99, "\n") + "\n"
		answer := i + slices.IndexFunc(t.blocks[i:], func(b block) bool {
			return b.kind == raw && strings.HasPrefix(b.text, "<details>")
		})
		if answer < i { // the exercise has no answer
			continue
		}
		if t.blocks[answer].text == hintBegins { // of an earlier time
			t.blocks = slices.Delete(t.blocks, answer, answer+3)
		}
		if !given[text] {
			given[text] = true
			t.blocks = slices.Insert(t.blocks, answer, block{kind: raw, text: hintBegins},
				block{kind: prose, text: text}, block{kind: raw, text: "</details>\n"})
		}
	}
}
