package translation

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"6.824/labrpc/labtest/words"
)

// CatalogExt is the file extension of a catalog, which holds short texts in English and Chinese.
// Package words describes the format.
const CatalogExt = ".words"

// Catalogs returns the names of all catalog files in tree.
func Catalogs(tree fs.FS) ([]string, error) { return findFiles(tree, CatalogExt) }

// findFiles returns the names of the files in tree that have the extension ext. It skips hidden
// directories.
func findFiles(tree fs.FS, ext string) ([]string, error) {
	var names []string
	err := fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		isHidden := name != "." && strings.HasPrefix(entry.Name(), ".")
		if entry.IsDir() && isHidden {
			return fs.SkipDir
		}
		if !entry.IsDir() && path.Ext(name) == ext {
			names = append(names, name)
		}
		return nil
	})
	return names, err
}

// StampCatalog takes the contents of a catalog file and returns them with up-to-date stamps. A
// stamp follows the key of each text on the same line, and consists of a hash of the English
// followed by a hash of the Chinese. The old stamp therefore reveals which language has been
// edited.
//
// If only the English of a text has changed, StampCatalog rejects the text unless
// translationStillValid is set. It also rejects a text that is missing in one language, or whose
// two versions have different placeholders. Rejected texts keep their old stamps, and the error
// lists them all.
func StampCatalog(contents string, translationStillValid bool) (string, error) {
	catalog := words.Catalog{}
	if err := catalog.Add(contents); err != nil {
		return contents, err
	}

	lines := strings.Split(contents, "\n")
	var errs []error
	for _, key := range slices.Sorted(maps.Keys(catalog)) {
		text := catalog[key]
		stamp, err := newStamp(text, translationStillValid)
		if err != nil {
			errs = append(errs, fmt.Errorf("line %d: %s %w", text.Line, key, err))
			continue
		}
		lines[text.Line-1] = key + " " + stamp
	}
	return strings.Join(lines, "\n"), errors.Join(errs...)
}

// newStamp returns the stamp for text, or the reason why [StampCatalog] rejects the text.
func newStamp(text words.Text, translationStillValid bool) (string, error) {
	if text.English == "" {
		return "", errors.New("has no English text")
	}
	if text.Chinese == "" {
		return "", errors.New("has no translation")
	}
	englishPlaceholders := words.Placeholders(text.English)
	chinesePlaceholders := words.Placeholders(text.Chinese)
	if !slices.Equal(englishPlaceholders, chinesePlaceholders) {
		return "", fmt.Errorf("has the placeholders %v in English, but %v in Chinese",
			englishPlaceholders, chinesePlaceholders)
	}

	const digitsPerLanguage = 6
	englishHash := hash(text.English)[:digitsPerLanguage]
	chineseHash := hash(text.Chinese)[:digitsPerLanguage]
	stamp := englishHash + chineseHash
	onlyEnglishChanged := text.Stamp != stamp && strings.HasSuffix(text.Stamp, chineseHash)
	if onlyEnglishChanged && !translationStillValid {
		return "", errors.New(
			"has changed in English only: translate it again, or confirm with -same")
	}
	return stamp, nil
}
