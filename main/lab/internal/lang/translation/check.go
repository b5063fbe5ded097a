package translation

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/yuin/goldmark/ast"
)

// Check returns an error if any passage of the document has a missing or invalid translation.
func (d *Document) Check() error {
	var errs []error
	if missing := d.untranslatedPassages(); len(missing) > 0 {
		errs = append(errs, fmt.Errorf("%s:%d: %d new or changed passages have no translation: "+
			"go run ./main/lab/translate -todo %[1]s", d.name, missing[0].line, len(missing)))
	}
	for _, p := range d.passages {
		chinese := d.translations[hash(p.text)]
		if p.isProse && chinese != "" {
			errs = append(errs, d.checkTranslation(p, chinese))
		}
	}
	return errors.Join(errs...)
}

// englishProse matches three lowercase words in a row. This distinguishes sentences from names and
// titles, which a translator may leave in English.
var englishProse = regexp.MustCompile(`\b[a-z]+ [a-z]+ [a-z]+\b`)

// checkTranslation returns an error if chinese has a different Markdown structure than the English
// passage, or if the translation of a sentence contains no Chinese characters.
func (d *Document) checkTranslation(english passage, chinese string) error {
	var want, got []string
	if d.isPlainText {
		// The translation file is parsed as Markdown even if the English is plain text. Load reads
		// one block per passage, so the translation must be a single paragraph.
		want = []string{ast.KindParagraph.String()}
		for _, block := range Split([]byte(chinese)) {
			got = append(got, block.Node.Kind().String())
		}
	} else {
		want = structureOf(englishLinks(english.text))
		got = structureOf(chinese)
	}

	subject := fmt.Sprintf("%s:%d: the translation of %s", d.name, english.line,
		hash(english.text))
	if !slices.Equal(want, got) {
		return fmt.Errorf("%s lacks %q, and adds %q",
			subject, subtract(want, got), subtract(got, want))
	}
	if englishProse.MatchString(english.text) && !strings.ContainsFunc(chinese, isHan) {
		return fmt.Errorf("%s has no Chinese", subject)
	}
	return nil
}

// isHan reports whether r is a Chinese character.
func isHan(r rune) bool { return unicode.Is(unicode.Han, r) }

// subtract returns the multiset difference of a and b: each item of b cancels one equal item of a.
func subtract(a, b []string) []string {
	a = slices.Clone(a)
	for _, item := range b {
		if i := slices.Index(a, item); i >= 0 {
			a = slices.Delete(a, i, i+1)
		}
	}
	return a
}
