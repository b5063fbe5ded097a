// Package translation keeps the Chinese texts in step with the English ones: the short texts of
// package words, and documents.
//
// A document is Markdown, a file of hints, or the comments of a skeleton's Go file. Its
// translation lies beside it, as README.zh.md, hints.zh.txt or raft.zh.go.txt. There each passage
// follows a comment with the hash of its English source, so a passage that has changed has no
// translation. The code blocks of Markdown are copies of the English ones.
package translation

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strings"

	"6.824/labrpc/labtest/textfile"
)

// Documents are the patterns of the documents that readers of Chinese get.
var Documents = []string{"README.md", "*/TOUR.md", "main/agreement/TOUR.md",
	"main/docs/install.md", "main/docs/run.md", "main/docs/failures.md", "main/docs/labs.md",
	"main/docs/glossary.md",
	"*/*/hints.txt", "*/*/*/hints.txt", "*/*/*/*/hints.txt", "*/*/*/*/*/hints.txt",
	"main/lab/internal/learn/skeleton/*.md",
	"main/lab/internal/learn/skeleton/labs/*/README.md.txt",
	"main/lab/internal/learn/skeleton/labs/*/*" + CodeExt,
	"main/lab/internal/learn/skeleton/protocol/*" + CodeExt,
	"main/lab/internal/learn/handout/README.md.txt"}

// Find returns the documents that match patterns, without translations.
func Find(tree fs.FS, patterns []string) (names []string) {
	for _, pattern := range patterns {
		found, _ := fs.Glob(tree, pattern) // only a malformed pattern fails
		for _, name := range found {
			if !IsChinese(name) {
				names = append(names, name)
			}
		}
	}
	return names
}

const infix = ".zh."

// Name returns the name of a document's translation: README.zh.md for README.md.
func Name(document string) string {
	dir, base := path.Split(document)
	return dir + strings.Replace(base, ".", infix, 1)
}

// IsChinese reports whether a file is the translation of a document.
func IsChinese(name string) bool { return strings.Contains(path.Base(name), infix) }

// hash identifies a text, however its lines are broken.
func hash(text string) string {
	return fmt.Sprintf("%.4x", sha256.Sum256([]byte(strings.Join(strings.Fields(text), " "))))
}

// Passages are Chinese texts by the hash of the English. Their links are those of the English.
type Passages map[string]string

var marker = regexp.MustCompile(`^<!-- ([0-9a-f]{8}) -->$`)

// Load returns the translated passages of a document; none if it has no translation.
func Load(tree fs.FS, document string) (Passages, error) {
	text, err := readFile(tree, Name(document))
	if errors.Is(err, fs.ErrNotExist) {
		return Passages{}, nil
	}
	p := Passages{}
	blocks := Split([]byte(text))
	for i := 0; i+1 < len(blocks); i++ {
		if m := marker.FindStringSubmatch(strings.TrimSpace(blocks[i].Text)); m != nil {
			p[m[1]] = englishLinks(strings.TrimSpace(blocks[i+1].Text), document)
		}
	}
	return p, err
}

// Of returns the translation of a passage, or the passage itself if it has none.
func (p Passages) Of(english string) string {
	if chinese, ok := p[hash(english)]; ok {
		return chinese
	}
	return english
}

// readFile returns a file as UTF-8 with LF, however it was saved.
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
