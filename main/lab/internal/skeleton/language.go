package skeleton

import (
	"os"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/translation"
)

// LanguageFile names the language of a module that was begun in Chinese. It lies outside the
// carried library, which an update replaces.
const LanguageFile = ".lab-lang"

// englishPage is the English assignment in a module whose [Page] is Chinese.
const englishPage = "README.en.md"

// LanguageOf returns the language that a module remembers, "" if it has none that lab knows.
func LanguageOf(module string) words.Language {
	name, _ := os.ReadFile(filepath.Join(module, LanguageFile))
	lang, _ := words.ParseLanguage(strings.TrimPrefix(string(name), "\ufeff"))
	return lang
}

// otherPage returns the name of the assignment that is not the [Page] of a module in a language.
func otherPage(first words.Language) string {
	if first == words.Chinese {
		return englishPage
	}
	return translation.Name(Page)
}

// PageIn returns the name of the file in which a module has its assignment in a language.
func PageIn(module string, lang words.Language) string {
	name := englishPage
	if lang == words.Chinese {
		name = translation.Name(Page)
	}
	if _, err := os.Stat(filepath.Join(module, name)); err != nil {
		return Page
	}
	return name
}
