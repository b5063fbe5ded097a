package words

import (
	"embed"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Text is one entry of a catalog, in both languages.
type Text struct {
	English string `json:"en"`
	Chinese string `json:"zh"`
	Stamp   string `json:"-"` // identifies the version of the English text that was translated
	Line    int    `json:"-"` // 1-based line number of the entry's key in its file
}

// Catalog maps keys, such as "play.waiting", to texts.
type Catalog map[string]Text

// Has reports whether c contains key.
func (c Catalog) Has(key string) bool {
	_, ok := c[key]
	return ok
}

// placeholder matches "{name}" and "{name|singular|plural}", and captures the three parts. The
// same expression appears in words.js, and the two must be kept in sync.
var placeholder = regexp.MustCompile(`\{(\w+)(?:\|([^|{}]*)\|([^|{}]*))?\}`)

// Placeholders returns the names of the placeholders in text, sorted and without duplicates.
func Placeholders(text string) []string {
	var names []string
	for _, match := range placeholder.FindAllStringSubmatch(text, -1) {
		names = append(names, match[1])
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Say formats the text for key in the given language, falling back to English. The remaining
// arguments alternate between the name of a placeholder and its value:
//
//	c.Say(English, key, "n", 3) // puts 3 in the place of {n}
//
// If c does not contain key, Say returns the key.
func (c Catalog) Say(lang Language, key string, pairs ...any) string {
	entry, ok := c[key]
	if !ok {
		return key
	}
	text := entry.English
	if lang == Chinese && entry.Chinese != "" {
		text = entry.Chinese
	}

	values := map[any]string{}
	for i := 0; i+1 < len(pairs); i += 2 {
		values[pairs[i]] = fmt.Sprint(pairs[i+1])
	}
	return expandPlaceholders(text, values)
}

// expandPlaceholders replaces each "{name}" in text by values[name]. It replaces
// "{name|singular|plural}" by the singular if the value is "1", and by the plural otherwise.
// Placeholders without a value are left unchanged.
func expandPlaceholders(text string, values map[any]string) string {
	return placeholder.ReplaceAllStringFunc(text, func(original string) string {
		match := placeholder.FindStringSubmatch(original)
		value, ok := values[match[1]]
		if !ok {
			return original
		}
		if !strings.Contains(original, "|") {
			return value
		}
		singular, plural := match[2], match[3]
		if value == "1" {
			return singular
		}
		return plural
	})
}

//go:embed common.words
var commonFile embed.FS

// commonTexts holds the texts that all pages and commands share.
var commonTexts = MustLoad(commonFile, "common.words")

// ModelMade returns the notice that a translation was made by a language model. All translated
// output should carry this notice.
func ModelMade(lang Language) string { return commonTexts.Say(lang, "words.model") }
