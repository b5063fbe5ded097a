package translation

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"6.824/labrpc/labtest/words"
)

// Document is an English document with what is translated of it.
type Document struct {
	tree       fs.FS
	name       string
	plain      bool // its passages are plain text: hints, or the comments of Go code
	parts      []part
	translated Passages
}

// part is a passage, or a block that stays as it is.
type part struct {
	text  string
	prose bool
	line  int
}

// hintText matches the fields of package hints that people read, and the headlines of checks.
var hintText = regexp.MustCompile(`(?m)^(?:(?:What|Harm|Rule|Text):|Check:.*? \|)(.*(?:\n +.*)*)`)

// Read reads a document and its translation.
func Read(tree fs.FS, name string) (*Document, error) {
	text, err := readFile(tree, name)
	if err != nil {
		return nil, err
	}
	d := &Document{tree: tree, name: name}
	switch {
	case strings.HasSuffix(name, CodeExt):
		d.plain = true
		for _, c := range commentsOf(text) {
			d.parts = append(d.parts, part{c.text, true, c.line})
		}
	case path.Base(name) == "hints.txt":
		d.plain = true
		for _, m := range hintText.FindAllStringSubmatchIndex(text, -1) {
			d.parts = append(d.parts, part{strings.Join(strings.Fields(text[m[2]:m[3]]), " "), true,
				1 + strings.Count(text[:m[0]], "\n")})
		}
	default:
		for _, b := range Split([]byte(text)) {
			if !strings.HasPrefix(b.Text, "<!--") { // a remark, or the recipe of a tour's run
				d.parts = append(d.parts,
					part{strings.TrimRight(b.Text, "\n"), b.isProse(), b.Line})
			}
		}
	}
	d.translated, err = Load(tree, name)
	return d, err
}

// Begun reports whether any passage has been translated.
func (d *Document) Begun() bool { return len(d.translated) > 0 }

// Empty reports whether the document has nothing to translate.
func (d *Document) Empty() bool { return len(d.parts) == 0 }

// missing returns the passages without a translation, each once.
func (d *Document) missing() (parts []part) {
	seen := map[string]bool{}
	for _, p := range d.parts {
		if id := hash(p.text); p.prose && d.translated[id] == "" && !seen[id] {
			seen[id] = true
			parts = append(parts, p)
		}
	}
	return parts
}

// Check returns an error if a passage has no translation, or one that does not fit it.
func (d *Document) Check() error {
	var errs []error
	if m := d.missing(); len(m) > 0 {
		errs = append(errs, fmt.Errorf("%s:%d: %d new or changed passages have no translation: "+
			"go run ./main/lab/translate -todo %[1]s", d.name, m[0].line, len(m)))
	}
	for _, p := range d.parts {
		if chinese := d.translated[hash(p.text)]; p.prose && chinese != "" {
			errs = append(errs, d.compare(p, chinese))
		}
	}
	return errors.Join(errs...)
}

// sentence matches English prose, as opposed to a name or a title.
var sentence = regexp.MustCompile(`\b[a-z]+ [a-z]+ [a-z]+\b`)

// compare returns an error if a text can't be the translation of a passage.
func (d *Document) compare(p part, chinese string) error {
	want := shape(englishLinks(p.text, d.name))
	got := shape(chinese)
	if d.plain { // but the file must read back as it was written
		want = []string{"Paragraph"}
		got = nil
		for _, b := range Split([]byte(chinese)) {
			got = append(got, b.Node.Kind().String())
		}
	}
	problem := ""
	switch {
	case !slices.Equal(want, got):
		problem = fmt.Sprintf("lacks %q, and adds %q", without(want, got), without(got, want))
	case sentence.MatchString(p.text) &&
		!strings.ContainsFunc(chinese, func(r rune) bool { return unicode.Is(unicode.Han, r) }):
		problem = "has no Chinese"
	default:
		return nil
	}
	return fmt.Errorf("%s:%d: the translation of %s %s", d.name, p.line, hash(p.text), problem)
}

// File returns the text of the translation's file.
func (d *Document) File() string {
	base := path.Base(d.name)
	blocks := []string{"> " + words.ModelMade(words.Chinese) + " [English](" + base + ")"}
	written := map[string]bool{}
	for _, p := range d.parts {
		id := hash(p.text)
		chinese := d.translated[id]
		switch {
		case d.plain && (chinese == "" || written[id]):
		case !p.prose || chinese == "":
			blocks = append(blocks, p.text)
		default:
			blocks = append(blocks, "<!-- "+id+" -->\n"+chineseLinks(chinese, d.name, d.tree))
		}
		written[id] = true
	}
	return strings.Join(blocks, "\n\n") + "\n"
}

// Chinese returns a Markdown document without the marks of its file. Passages that have no
// translation stay English.
func (d *Document) Chinese() string {
	var blocks []string
	for _, p := range d.parts {
		blocks = append(blocks, d.translated.Of(p.text))
	}
	return strings.Join(blocks, "\n\n") + "\n"
}
