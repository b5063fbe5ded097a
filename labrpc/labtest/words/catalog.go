package words

import (
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// Text is one text in both languages.
type Text struct {
	English string `json:"en"`
	Chinese string `json:"zh"`
	Stamp   string `json:"-"`
	Line    int    `json:"-"` // of its key, from 1
}

// Catalog has texts by key.
type Catalog map[string]Text

// MustLoad returns the texts of the embedded files that match a pattern. It panics if one is
// malformed.
func MustLoad(files fs.FS, pattern string) Catalog {
	names, err := fs.Glob(files, pattern)
	if err != nil || len(names) == 0 {
		panic(fmt.Sprintf("words: no file matches %q", pattern))
	}
	c := Catalog{}
	for _, name := range names {
		text, err := fs.ReadFile(files, name)
		if err == nil {
			err = c.Add(string(text))
		}
		if err != nil {
			panic(fmt.Sprintf("words: %s: %v", name, err))
		}
	}
	return c
}

var keyLine = regexp.MustCompile(`^([a-z]\w*(?:\.[\w-]+)+)(?: +([0-9a-f]+))?$`)

// Add adds the texts of a file. It refuses a key that the catalog has already.
func (c Catalog) Add(file string) error {
	var (
		key   string
		text  Text
		field *string // that a further line continues
	)
	for i, line := range strings.Split(strings.TrimPrefix(file, "\ufeff"), "\n") {
		trimmed := strings.TrimSpace(line)
		switch {
		case trimmed == "" || line[0] == '#':
			continue
		case line[0] != ' ':
			m := keyLine.FindStringSubmatch(trimmed)
			if m == nil {
				return fmt.Errorf("line %d: %q is not a key like area.name", i+1, trimmed)
			}
			if c.Has(m[1]) {
				return fmt.Errorf("line %d: %s is defined twice", i+1, m[1])
			}
			key = m[1]
			text = Text{Stamp: m[2], Line: i + 1}
			field = nil
		case key != "" && strings.HasPrefix(line, "  en:") && text.English == "":
			field = &text.English
			text.English = strings.TrimSpace(trimmed[len("en:"):])
		case key != "" && strings.HasPrefix(line, "  zh:") && text.Chinese == "":
			field = &text.Chinese
			text.Chinese = strings.TrimSpace(trimmed[len("zh:"):])
		case field != nil && strings.HasPrefix(line, "   "):
			*field = Join(*field, trimmed)
		default:
			return fmt.Errorf("line %d: want a key, then \"  en: …\" and \"  zh: …\" once each",
				i+1)
		}
		c[key] = text
	}
	return nil
}

// Join joins two lines of a paragraph: with a space, except where Chinese has none.
func Join(first, second string) string {
	a, _ := utf8.DecodeLastRuneInString(first)
	b, _ := utf8.DecodeRuneInString(second)
	const firstCJK, marks = 0x2e80, "，。：；？！、（）"
	if first == "" || min(a, b) >= firstCJK || strings.ContainsAny(string([]rune{a, b}), marks) {
		return first + second
	}
	return first + " " + second
}

// Has reports whether there is a text with a key.
func (c Catalog) Has(key string) bool {
	_, ok := c[key]
	return ok
}

// placeholder is also in words.js.
var placeholder = regexp.MustCompile(`\{(\w+)(?:\|([^|{}]*)\|([^|{}]*))?\}`)

// Placeholders returns the sorted names of the placeholders in a text.
func Placeholders(text string) (names []string) {
	for _, m := range placeholder.FindAllStringSubmatch(text, -1) {
		names = append(names, m[1])
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Say returns a text, filled from pairs of a placeholder's name and its value. For an unknown key
// it returns the key.
func (c Catalog) Say(lang Language, key string, pairs ...any) string {
	t, ok := c[key]
	if !ok {
		return key
	}
	text := t.English
	if lang == Chinese && t.Chinese != "" {
		text = t.Chinese
	}
	values := map[any]string{}
	for i := 0; i+1 < len(pairs); i += 2 {
		values[pairs[i]] = fmt.Sprint(pairs[i+1])
	}
	return placeholder.ReplaceAllStringFunc(text, func(whole string) string {
		m := placeholder.FindStringSubmatch(whole)
		switch value, given := values[m[1]]; {
		case !given:
			return whole
		case !strings.Contains(whole, "|"):
			return value
		case value == "1":
			return m[2]
		}
		return m[3]
	})
}

// Script returns JavaScript that gives the texts to [Program]. It is safe in a script element.
func (c Catalog) Script() string {
	data, _ := json.Marshal(c) // strings can't fail
	return "language.add(" + string(data) + ");\n"
}

var (
	//go:embed words.js
	program string
	//go:embed common.words
	commonFile embed.FS
	common     = MustLoad(commonFile, "common.words")
)

// Program returns the JavaScript that picks a page's language, and declares say and language.
func Program() string { return program + common.Script() }

// ModelMade returns the notice that belongs on everything that is translated.
func ModelMade(lang Language) string { return common.Say(lang, "words.model") }
