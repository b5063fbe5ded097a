package translation

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"strings"

	"6.824/labrpc/labtest/textfile"
)

// Passages maps the hash of an English passage to its Chinese translation. Links in the
// translations have the same targets as in the English passages.
type Passages map[string]string

// hash returns eight hex digits that identify text. Rewrapping the text does not change them.
func hash(text string) string {
	return fmt.Sprintf("%.4x", sha256.Sum256([]byte(collapseSpace(text))))
}

// collapseSpace trims text and replaces each run of white space with a single space.
func collapseSpace(text string) string { return strings.Join(strings.Fields(text), " ") }

// hashComment matches the comment that precedes a translated passage, such as "<!-- 1a2b3c4d -->".
var hashComment = regexp.MustCompile(`^<!-- ([0-9a-f]{8}) -->$`)

// Load reads the translated passages of the named English document. The result is empty if the
// document has no translation file.
func Load(tree fs.FS, document string) (Passages, error) {
	text, err := readFile(tree, ChineseName(document))
	if errors.Is(err, fs.ErrNotExist) {
		return Passages{}, nil
	}
	if err != nil {
		return Passages{}, err
	}

	passages := Passages{}
	blocks := Split([]byte(text))
	for i := range len(blocks) - 1 {
		match := hashComment.FindStringSubmatch(strings.TrimSpace(blocks[i].Text))
		if match != nil {
			chinese := trimBlock(blocks[i+1].Text)
			passages[match[1]] = englishLinks(chinese)
		}
	}
	return passages, nil
}

// Translate returns the translation of a passage, or the passage itself if it has none.
func (p Passages) Translate(english string) string {
	if chinese, ok := p[hash(english)]; ok {
		return chinese
	}
	return english
}

// readFile returns the contents of a text file, converted to UTF-8 with LF line endings.
func readFile(tree fs.FS, name string) (string, error) {
	f, err := tree.Open(name)
	if err != nil {
		return "", err
	}
	defer f.Close()
	var text strings.Builder
	if _, err := textfile.Decode(f).WriteTo(&text); err != nil {
		return "", fmt.Errorf("%s: %w", name, err)
	}
	return strings.ReplaceAll(text.String(), "\r\n", "\n"), nil
}
