package patch

import (
	"slices"
	"strings"

	"github.com/bluekeyes/go-gitdiff/gitdiff"
)

// ApplyAfter returns the patched files, as if change had been applied to each of them first.
func (p *Patch) ApplyAfter(root string, change func(string) string) (texts []string, err error) {
	err = p.forEachFile(root, func(f *gitdiff.File, t targetFile) error {
		t.lines = slices.Collect(strings.Lines(change(strings.Join(t.lines, ""))))
		text, err := t.apply(f.TextFragments)
		texts = append(texts, text)
		return err
	})
	return texts, err
}
