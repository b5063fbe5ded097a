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

// CatalogExt ends the names of files with short texts.
const CatalogExt = ".words"

// Catalogs returns the files with short texts.
func Catalogs(tree fs.FS) ([]string, error) { return filesWith(tree, CatalogExt) }

// filesWith returns the files that have an extension, except in hidden folders.
func filesWith(tree fs.FS, ext string) (names []string, err error) {
	err = fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case entry.IsDir() && name != "." && entry.Name()[0] == '.':
			return fs.SkipDir
		case !entry.IsDir() && path.Ext(name) == ext:
			names = append(names, name)
		}
		return err
	})
	return names, err
}

// StampCatalog returns a file of short texts with today's stamps, and an error for each text that
// can't have one. A stamp is the hash of the English text, then that of the Chinese. So a change
// to only the English shows, and needs same: the word that the translation is still right.
func StampCatalog(file string, same bool) (string, error) {
	c := words.Catalog{}
	if err := c.Add(file); err != nil {
		return file, err
	}
	lines := strings.Split(file, "\n")
	var errs []error
	for _, key := range slices.Sorted(maps.Keys(c)) {
		t := c[key]
		en := words.Placeholders(t.English)
		zh := words.Placeholders(t.Chinese)
		source := hash(t.English)[:6]
		target := hash(t.Chinese)[:6]
		problem := ""
		switch {
		case t.English == "":
			problem = "has no English text"
		case t.Chinese == "":
			problem = "has no translation"
		case !slices.Equal(en, zh):
			problem = fmt.Sprintf("has the placeholders %v in English, but %v in Chinese", en, zh)
		case !same && strings.HasSuffix(t.Stamp, target) && t.Stamp != source+target:
			problem = "has changed in English only: translate it again, or confirm with -same"
		default:
			lines[t.Line-1] = key + " " + source + target
			continue
		}
		errs = append(errs, fmt.Errorf("line %d: %s %s", t.Line, key, problem))
	}
	return strings.Join(lines, "\n"), errors.Join(errs...)
}
