package skeleton

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"6.824/labrpc/labtest/words"
)

// OldReadme is the name to which an existing README.md is moved to make room for the assignment.
const OldReadme = "README.old.md"

// Write creates a student's module for lab in dir, which must satisfy [RequireFresh]. The module
// depends on the copy of our library in libraryDir. solvedLabs lists the other labs whose
// solutions that copy contains, so that the README can warn against publishing them.
func Write(lab, dir, libraryDir string, solvedLabs ...string) error {
	return WriteIn(words.English, lab, dir, libraryDir, solvedLabs...)
}

// WriteIn is like [Write], but writes the code comments and the README in lang. A Chinese module
// records its language in [LanguageFile].
func WriteIn(lang words.Language, lab, dir, libraryDir string, solvedLabs ...string) error {
	if err := RequireFresh(dir); err != nil {
		return err
	}
	libraryDir, err := filepath.Abs(libraryDir)
	if err != nil {
		return err
	}
	if !slices.Contains(Choices(), lab) {
		return fmt.Errorf("no skeleton for %q", lab)
	}

	contents, err := readCodeFiles(lab, lang)
	if err != nil {
		return err
	}
	needs2025Labs := slices.ContainsFunc(slices.Collect(maps.Values(contents)), imports2025Labs)
	if lang == words.Chinese {
		contents[LanguageFile] = []byte(lang + "\n")
	}
	if !IsOwnDesign(lab) { // only a lab has an assignment
		if err := addReadmes(contents, lab, libraryDir, lang, solvedLabs); err != nil {
			return err
		}
	}

	contents["go.mod"], err = generateGoMod(lab, libraryDir, needs2025Labs)
	if err != nil {
		return err
	}
	contents["go.sum"], err = os.ReadFile(filepath.Join(libraryDir, "go.sum"))
	if err != nil {
		return err
	}
	return writeModule(dir, contents)
}

// writeModule writes contents, keyed by file name, to dir. A README.md that would be overwritten
// is moved to [OldReadme].
func writeModule(dir string, contents map[string][]byte) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	if contents[Readme] != nil {
		err := os.Rename(filepath.Join(dir, Readme), filepath.Join(dir, OldReadme))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	for name, text := range contents {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// boilerplateFile matches the files that Git hosts, editors and operating systems put into a new
// repository or directory.
var boilerplateFile = regexp.MustCompile(
	`^(\.git(ignore|attributes)?|\.DS_Store|\.idea|\.vscode|Thumbs\.db|desktop\.ini|LICENSE.*|` +
		`README\.md)$`)

// RequireFresh returns an error if dir exists and contains anything other than the boilerplate of
// a new repository, such as .git or LICENSE.
func RequireFresh(dir string) error {
	// writeModule builds paths with filepath.Join, which resolves "" and "missing/.." to the
	// working directory. Clean the path here too, so that the same directory is checked.
	dir = filepath.Clean(dir)
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, entry := range entries {
		if !boilerplateFile.MatchString(entry.Name()) {
			return fmt.Errorf("%s is not empty: it has %s", dir, entry.Name())
		}
	}
	return err
}
