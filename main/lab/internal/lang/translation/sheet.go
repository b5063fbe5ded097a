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

// Sheet returns the passages that have no translation, each below a line "@@ HASH". The targets of
// their links are numbers, @1 and so on, so that a translator need not type them.
func (d *Document) Sheet() string {
	var sheet strings.Builder
	for _, p := range d.missing() {
		n := 0
		fmt.Fprintf(&sheet, "@@ %s\n%s\n", hash(p.text), mapLinks(p.text, func(string) string {
			n++
			return "@" + strconv.Itoa(n)
		}))
	}
	return sheet.String()
}

var sheetLine = regexp.MustCompile(`(?m)^@@ *(\S*) *$`)

// Put takes the passages of a translated [Document.Sheet]. It returns an error for each that it
// refuses, and takes the others.
func (d *Document) Put(sheet string) error {
	sheet = strings.ReplaceAll(sheet, "\r\n", "\n")
	ids := sheetLine.FindAllStringSubmatch(sheet, -1)
	texts := sheetLine.Split(sheet, -1)
	if len(ids) == 0 || strings.TrimSpace(texts[0]) != "" {
		return errors.New(`a sheet begins with a line "@@ HASH"`)
	}
	var errs []error
	for i, id := range ids {
		errs = append(errs, d.put(id[1], strings.TrimSpace(texts[i+1])))
	}
	return errors.Join(errs...)
}

func (d *Document) put(id, chinese string) error {
	i := slices.IndexFunc(d.parts, func(p part) bool { return p.prose && hash(p.text) == id })
	if i < 0 {
		return fmt.Errorf("%s has no passage %q; has it changed?", d.name, id)
	}
	targets := map[string]string{}
	mapLinks(d.parts[i].text, func(target string) string {
		targets["@"+strconv.Itoa(len(targets)+1)] = target
		return target
	})
	chinese = englishLinks(mapLinks(chinese, func(target string) string {
		if full, ok := targets[target]; ok {
			return full
		}
		return target
	}), d.name)
	// Markdown would show a line break between Chinese words as a space.
	if b := Split([]byte(chinese)); len(b) == 1 && b[0].Node.Kind() == ast.KindParagraph {
		joined := ""
		for line := range strings.Lines(chinese) {
			joined = words.Join(joined, strings.TrimSpace(line))
		}
		chinese = joined
	}
	if err := d.compare(d.parts[i], chinese); err != nil {
		return err
	}
	d.translated[id] = chinese
	return nil
}
