package skeleton

import (
	"fmt"
	"os"
	"path/filepath"

	"6.824/labrpc/labtest/textfile"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/lang/translation"
)

// LanguageFile names the language of a module that was begun in Chinese. It lies outside the
// carried library, which an update replaces.
const LanguageFile = ".lab-lang"

// englishPage is the English assignment in a module whose [Page] is Chinese.
const englishPage = "README.en.md"

// LanguageOf returns the language that a module remembers, "" if it has none.
func LanguageOf(module string) (words.Language, error) {
	file := filepath.Join(module, LanguageFile)
	info, err := os.Stat(file)
	if err != nil {
		return "", nil
	}
	if info.Mode().IsRegular() { // reading a pipe or a device may never end
		name, err := textfile.ReadFile(file)
		if err != nil {
			return "", err
		}
		if lang, err := words.ParseLanguage(string(name)); err == nil {
			return lang, nil
		}
	}
	return "", fmt.Errorf("%s must be a file that says en or zh", file)
}

// otherPage returns the name of the assignment in a language that is not its module's.
func otherPage(lang words.Language) string {
	if lang == words.Chinese {
		return translation.Name(Page)
	}
	return englishPage
}

// PageIn returns the name of the file in which a module has its assignment in a language.
func PageIn(module string, lang words.Language) string {
	name := otherPage(lang)
	if _, err := os.Stat(filepath.Join(module, name)); err != nil {
		return Page
	}
	return name
}
