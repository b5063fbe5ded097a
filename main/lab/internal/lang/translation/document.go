package translation

import (
	"io/fs"
	"path"
	"regexp"
	"strings"

	"github.com/yuin/goldmark/ast"

	"6.824/labrpc/labtest/words"
)

// A Document is an English document together with the translations of its passages.
type Document struct {
	tree         fs.FS
	name         string // path of the English file in tree
	isPlainText  bool   // true for hints and Go comments, false for Markdown
	passages     []passage
	translations Passages
}

// A passage is a piece of an English document that is translated or copied as a whole.
type passage struct {
	text    string
	isProse bool   // false for passages that are copied unchanged, such as code blocks
	line    int    // number of the first line in the English file
	anchor  string // the name by which links refer to a heading; empty for other passages
}

// Read reads the named English document and its translation, if there is one.
func Read(tree fs.FS, name string) (*Document, error) {
	text, err := readFile(tree, name)
	if err != nil {
		return nil, err
	}

	doc := &Document{tree: tree, name: name}
	switch {
	case strings.HasSuffix(name, CodeExt):
		doc.isPlainText = true
		doc.passages = splitCode(text)
	case path.Base(name) == "hints.txt":
		doc.isPlainText = true
		doc.passages = splitHints(text)
	default:
		doc.passages = splitMarkdown(text)
	}
	doc.translations, err = Load(tree, name)
	return doc, err
}

// splitCode returns a passage for each comment in Go code.
func splitCode(code string) []passage {
	var passages []passage
	for _, c := range findComments(code) {
		passages = append(passages, passage{text: c.text, isProse: true, line: c.line})
	}
	return passages
}

// hintText captures the human-readable text in a hints file (see package hints), including
// indented continuation lines. It matches fields such as "What: TEXT" and "Check: name | TEXT".
var hintText = regexp.MustCompile(`(?m)^(?:(?:What|Harm|Rule|Text):|Check:.*? \|)(.*(?:\n +.*)*)`)

// splitHints returns a passage for each human-readable field in a hints file.
func splitHints(text string) []passage {
	var passages []passage
	for _, match := range hintText.FindAllStringSubmatchIndex(text, -1) {
		start, end := match[2], match[3] // bounds of the captured text
		passages = append(passages, passage{
			text:    collapseSpace(text[start:end]),
			isProse: true,
			line:    1 + strings.Count(text[:start], "\n"),
		})
	}
	return passages
}

// splitMarkdown returns a passage for each top-level Markdown block, except for HTML comments and
// the link to the translation.
func splitMarkdown(text string) []passage {
	var passages []passage
	source := []byte(text)
	anchors := headingAnchors{}
	for _, block := range Split(source) {
		if strings.HasPrefix(block.Text, "<!--") || block.IsLanguageLink() {
			continue
		}
		next := passage{
			text:    strings.TrimRight(block.Text, "\n"),
			isProse: block.isProse(),
			line:    block.Line,
		}
		if block.Node.Kind() == ast.KindHeading {
			next.anchor = anchors.next(string(block.Node.Lines().Value(source)))
		}
		passages = append(passages, next)
	}
	return passages
}

// HasTranslations reports whether any passage has been translated.
func (d *Document) HasTranslations() bool { return len(d.translations) > 0 }

// Empty reports whether the document has nothing to translate.
func (d *Document) Empty() bool { return len(d.passages) == 0 }

// untranslatedPassages returns the prose passages that have no translation, without duplicates.
func (d *Document) untranslatedPassages() []passage {
	var untranslated []passage
	seen := map[string]bool{}
	for _, p := range d.passages {
		id := hash(p.text)
		if p.isProse && d.translations[id] == "" && !seen[id] {
			seen[id] = true
			untranslated = append(untranslated, p)
		}
	}
	return untranslated
}

// TranslationFile returns the contents of the document's translation file, in the format that
// [Load] reads: a notice that the text is machine-translated, then each translation below an HTML
// comment with the hash of its English passage.
//
// People read translated Markdown directly, so its untranslated passages are included in English.
// Each heading of a page follows the anchor of the English heading, so that links to it stay valid
// however it is translated. A template (.md.txt) is not shown as a page, and needs no anchors.
// For plain text, untranslated and repeated passages are omitted.
func (d *Document) TranslationFile() string {
	notice := "> " + words.ModelMade(words.Chinese) + " [English](" + path.Base(d.name) + ")"
	blocks := []string{notice}
	seen := map[string]bool{}
	for _, passage := range d.passages {
		id := hash(passage.text)
		if d.isPlainText && seen[id] {
			continue
		}
		seen[id] = true

		if passage.anchor != "" && path.Ext(d.name) == ".md" {
			blocks = append(blocks, `<a id="`+passage.anchor+`"></a>`)
		}
		chinese := d.translations[id]
		if passage.isProse && chinese != "" {
			blocks = append(blocks, "<!-- "+id+" -->\n"+chineseLinks(chinese, d.name, d.tree))
		} else if !d.isPlainText {
			blocks = append(blocks, passage.text)
		}
	}
	return strings.Join(blocks, "\n\n") + "\n"
}

// Chinese returns a Markdown document in Chinese, without the notice and the hash comments of the
// translation file. Passages that have no translation stay in English.
func (d *Document) Chinese() string {
	var blocks []string
	for _, p := range d.passages {
		blocks = append(blocks, d.translations.Translate(p.text))
	}
	return strings.Join(blocks, "\n\n") + "\n"
}
