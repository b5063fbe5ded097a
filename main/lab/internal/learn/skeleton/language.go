package skeleton

import (
	"fmt"
	"os"
	"path/filepath"

	"6.824/labrpc/labtest/textfile"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/lang/translation"
)

// LanguageFile is the file in a student's module that records the natural language of the module's
// README and comments. It is only written for Chinese. It is kept outside the module's copy of our
// library (.lab), because updating the library replaces that whole directory.
const LanguageFile = ".lab-lang"

// LanguageOf returns the language that is recorded in the module in moduleDir, or "" if the module
// has no [LanguageFile].
func LanguageOf(moduleDir string) (words.Language, error) {
	file := filepath.Join(moduleDir, LanguageFile)
	info, err := os.Stat(file)
	if err != nil {
		return "", nil // the file is optional
	}
	errInvalid := fmt.Errorf("%s must be a file that says en or zh", file)
	if !info.Mode().IsRegular() { // reading a pipe or a device could block forever
		return "", errInvalid
	}

	name, err := textfile.ReadFile(file)
	if err != nil {
		return "", err
	}
	lang, err := words.ParseLanguage(string(name))
	if err != nil {
		return "", errInvalid
	}
	return lang, nil
}

// ReadmeIn returns the name of the file in moduleDir that contains the assignment in lang. This is
// README.md for the module's own language, and README.en.md or README.zh.md for the other
// language.
func ReadmeIn(moduleDir string, lang words.Language) string {
	name := secondaryReadme(lang)
	if _, err := os.Stat(filepath.Join(moduleDir, name)); err != nil {
		return Readme
	}
	return name
}

// secondaryReadme returns the file name of the assignment in lang, for a module whose README.md is
// in the other language.
func secondaryReadme(lang words.Language) string {
	if lang == words.Chinese {
		return translation.ChineseName(Readme)
	}
	return "README.en.md"
}
