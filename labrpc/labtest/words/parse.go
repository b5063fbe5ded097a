package words

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"strings"
	"unicode/utf8"
)

// MustLoad parses the embedded .words files that match the glob pattern into one catalog. It
// panics if no file matches or a file is malformed.
func MustLoad(files fs.FS, pattern string) Catalog {
	names, err := fs.Glob(files, pattern)
	if err != nil || len(names) == 0 {
		panic(fmt.Sprintf("words: no file matches %q", pattern))
	}
	catalog := Catalog{}
	for _, name := range names {
		contents, err := fs.ReadFile(files, name)
		if err != nil {
			panic(fmt.Sprintf("words: %s: %v", name, err))
		}
		if err := catalog.Add(string(contents)); err != nil {
			panic(fmt.Sprintf("words: %s: %v", name, err))
		}
	}
	return catalog
}

// Add parses the contents of a .words file and adds its texts to c. Each entry consists of an
// unindented key, followed by indented lines that begin with "en:" and "zh:". A line that is
// indented further continues the preceding text. A key that is already in c is an error.
func (c Catalog) Add(contents string) error {
	const byteOrderMark = "\ufeff"
	contents = strings.TrimPrefix(contents, byteOrderMark)

	p := parser{catalog: c}
	for i, line := range strings.Split(contents, "\n") {
		if strings.TrimSpace(line) == "" || line[0] == '#' {
			continue
		}
		var err error
		if line[0] == ' ' {
			err = p.parseTextLine(line)
		} else {
			err = p.parseKeyLine(line, i+1)
		}
		if err != nil {
			return fmt.Errorf("line %d: %w", i+1, err)
		}
		c[p.key] = p.text
	}
	return nil
}

// A parser holds the entry of a .words file that is being parsed.
type parser struct {
	catalog   Catalog // the entries parsed so far
	key       string  // empty before the first entry
	text      Text
	openField *string // &text.English or &text.Chinese, whichever was begun last; or nil
}

// keyLine matches a key and its optional stamp, as in "play.waiting 5f0c11d2a9e3". The stamp
// identifies the version of the English text that was translated.
var keyLine = regexp.MustCompile(`^([a-z]\w*(?:\.[\w-]+)+)(?: +([0-9a-f]+))?$`)

// parseKeyLine parses an unindented line, which begins a new entry.
func (p *parser) parseKeyLine(line string, lineNumber int) error {
	line = strings.TrimSpace(line)
	match := keyLine.FindStringSubmatch(line)
	if match == nil {
		return fmt.Errorf("%q is not a key like area.name", line)
	}
	key, stamp := match[1], match[2]
	if p.catalog.Has(key) {
		return fmt.Errorf("%s is defined twice", key)
	}
	p.key = key
	p.text = Text{Stamp: stamp, Line: lineNumber}
	p.openField = nil
	return nil
}

// parseTextLine parses an indented line, which begins or continues the text in one language.
func (p *parser) parseTextLine(line string) error {
	english, isEnglish := strings.CutPrefix(line, "  en:")
	chinese, isChinese := strings.CutPrefix(line, "  zh:")
	isContinuation := strings.HasPrefix(line, "   ")
	inEntry := p.key != ""

	switch {
	case inEntry && isEnglish && p.text.English == "":
		p.text.English = strings.TrimSpace(english)
		p.openField = &p.text.English
	case inEntry && isChinese && p.text.Chinese == "":
		p.text.Chinese = strings.TrimSpace(chinese)
		p.openField = &p.text.Chinese
	case isContinuation && p.openField != nil:
		*p.openField = Join(*p.openField, strings.TrimSpace(line))
	default:
		return errors.New(`want a key, then "  en: …" and "  zh: …" once each`)
	}
	return nil
}

// Join joins two lines of a paragraph with a space. It omits the space between two Chinese
// characters and next to Chinese punctuation.
func Join(first, second string) string {
	const (
		firstCJKRune = 0x2e80
		punctuation  = "，。：；？！、（）"
	)
	left, _ := utf8.DecodeLastRuneInString(first)
	right, _ := utf8.DecodeRuneInString(second)
	bothChinese := left >= firstCJKRune && right >= firstCJKRune
	atPunctuation := strings.ContainsRune(punctuation, left) ||
		strings.ContainsRune(punctuation, right)
	if first == "" || bothChinese || atPunctuation {
		return first + second
	}
	return first + " " + second
}
