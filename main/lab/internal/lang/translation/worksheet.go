package translation

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/yuin/goldmark/ast"

	"6.824/labrpc/labtest/words"
)

// Worksheet returns a worksheet for a translator. It lists each untranslated passage below the
// passage's hash. Link targets are replaced by numbers, so that the translator need not type them:
//
//	@@ 1a2b3c4d
//	See [the manual](@1).
func (d *Document) Worksheet() string {
	var sheet strings.Builder
	for _, p := range d.untranslatedPassages() {
		text, _ := numberLinks(p.text)
		fmt.Fprintf(&sheet, "@@ %s\n%s\n", hash(p.text), text)
	}
	return sheet.String()
}

// numberLinks replaces the link targets in markdown with the placeholders @1, @2 and so on. It
// also returns the original target of each placeholder.
func numberLinks(markdown string) (string, map[string]string) {
	targets := map[string]string{}
	numbered := mapLinks(markdown, func(target string) string {
		placeholder := "@" + strconv.Itoa(len(targets)+1)
		targets[placeholder] = target
		return placeholder
	})
	return numbered, targets
}

// passageHeader matches a line "@@ HASH" in a worksheet, and captures the hash.
var passageHeader = regexp.MustCompile(`(?m)^@@ *(\S*) *$`)

// Import adds the translations from a completed worksheet (see [Document.Worksheet]) to the
// document. Invalid translations are skipped and listed in the error. The valid ones are added
// regardless.
func (d *Document) Import(sheet string) error {
	sheet = strings.ReplaceAll(sheet, "\r\n", "\n")
	headers := passageHeader.FindAllStringSubmatch(sheet, -1)
	texts := passageHeader.Split(sheet, -1) // texts[i+1] follows headers[i]
	if len(headers) == 0 || strings.TrimSpace(texts[0]) != "" {
		return errors.New(`a sheet begins with a line "@@ HASH"`)
	}

	var errs []error
	for i, header := range headers {
		if err := d.addTranslation(header[1], trimBlock(texts[i+1])); err != nil {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// addTranslation validates and stores the translation of the passage with the given hash. It first
// restores the link targets that the worksheet replaced by numbers.
func (d *Document) addTranslation(passageHash, chinese string) error {
	i := slices.IndexFunc(d.passages, func(p passage) bool {
		return p.isProse && hash(p.text) == passageHash
	})
	if i < 0 {
		return fmt.Errorf("%s has no passage %q; has it changed?", d.name, passageHash)
	}
	english := d.passages[i]

	_, targets := numberLinks(english.text)
	chinese = mapLinks(chinese, func(target string) string {
		if original, isPlaceholder := targets[target]; isPlaceholder {
			return original
		}
		return target
	})
	chinese = englishLinks(chinese)
	chinese = unwrapParagraph(chinese)

	if err := d.checkTranslation(english, chinese); err != nil {
		return err
	}
	d.translations[passageHash] = chinese
	return nil
}

// unwrapParagraph joins the lines of a paragraph, because Markdown would render a line break
// between Chinese words as a space. Anything other than a single paragraph is returned unchanged.
func unwrapParagraph(markdown string) string {
	blocks := Split([]byte(markdown))
	if len(blocks) != 1 || blocks[0].Node.Kind() != ast.KindParagraph {
		return markdown
	}
	joined := ""
	for line := range strings.Lines(markdown) {
		joined = words.Join(joined, strings.TrimSpace(line))
	}
	return joined
}
