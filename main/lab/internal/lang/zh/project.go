package zh

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/lang/zh/keys"
)

// Dir is the directory of the catalogs in the repository.
const Dir = "main/lab/internal/lang/zh"

// Special comments in a catalog.
const (
	// sourcesPrefix starts a header line that lists the source directories that the catalog
	// covers.
	sourcesPrefix = "# Sources: "
	// locationPrefix starts a comment that gives the file and line in which a key is used.
	locationPrefix = "#:"
	// computedFlag marks an entry whose key is computed at run time. Such an entry is kept
	// although a search of the source code does not find its key.
	computedFlag = "#, computed"
)

// A Project holds the translation catalogs of a repository and the message keys (English texts)
// that its source code uses. Its methods help to keep the two in sync.
type Project struct {
	catalogs     []*catalog
	translations contract.Translation // the entries of all catalogs
	keys         []keys.Key           // every use of a key, in source order
	isUsed       map[string]bool      // whether a key's text occurs in the source code
}

// Open reads the catalogs of the repository in tree, and searches its source code for message
// keys.
func Open(tree fs.FS) (*Project, error) {
	dir, err := fs.Sub(tree, Dir)
	if err != nil {
		return nil, err
	}
	catalogs, err := readCatalogs(dir)
	if err != nil {
		return nil, err
	}
	sourceKeys, err := keys.Find(tree)
	if err != nil {
		return nil, err
	}

	isUsed := map[string]bool{}
	for _, key := range sourceKeys {
		isUsed[key.Text] = true
	}
	return &Project{
		catalogs:     catalogs,
		translations: mergeCatalogs(catalogs),
		keys:         sourceKeys,
		isUsed:       isUsed,
	}, nil
}

// catalogForSource returns the catalog responsible for a source file, or nil if there is none. If
// the headers of several catalogs list an ancestor directory of the file, the deepest directory
// wins.
func (p *Project) catalogForSource(file string) *catalog {
	for dir := path.Dir(file); dir != "."; dir = path.Dir(dir) {
		for _, c := range p.catalogs {
			if c.listsSourceDir(dir) {
				return c
			}
		}
	}
	return nil
}

// listsSourceDir reports whether the catalog's header lists exactly this directory.
func (c *catalog) listsSourceDir(dir string) bool {
	return slices.ContainsFunc(c.header, func(line string) bool {
		dirs, ok := strings.CutPrefix(line, sourcesPrefix)
		return ok && slices.Contains(strings.Fields(dirs), dir)
	})
}

// findCatalog looks up a catalog by its base name or by its path in the repository.
func (p *Project) findCatalog(file string) (*catalog, error) {
	for _, c := range p.catalogs {
		if file == c.name || file == path.Join(Dir, c.name) {
			return c, nil
		}
	}
	return nil, fmt.Errorf("%s is no catalog in %s", file, Dir)
}

var (
	formatVerb  = regexp.MustCompile(`%[-+# 0-9.*\[\]]*[a-zA-Z%]`) // such as %v or %-8.2f
	englishWord = regexp.MustCompile(`[a-zA-Z]{2}`)                // two consecutive letters
)

// needsTranslation reports whether key contains words and no catalog translates it. A key such as
// "%s: %d" needs no translation.
func (p *Project) needsTranslation(key string) bool {
	return p.translations[key] == "" &&
		englishWord.MatchString(formatVerb.ReplaceAllString(key, " "))
}

// Missing returns, in PO format, the entries that must be added to the named catalog. Each entry
// has a location comment and an empty translation.
func (p *Project) Missing(file string) (string, error) {
	target, err := p.findCatalog(file)
	if err != nil {
		return "", err
	}

	var missing catalog
	seen := map[string]bool{}
	for _, key := range p.keys {
		if seen[key.Text] || !p.needsTranslation(key.Text) {
			continue
		}
		if p.catalogForSource(key.File) != target {
			continue
		}
		seen[key.Text] = true
		location := fmt.Sprintf("%s %s:%d", locationPrefix, key.File, key.Line)
		missing.entries = append(missing.entries,
			entry{key: key.Text, comments: []string{location}})
	}
	return missing.String(), nil
}

// Tidy cleans up the named catalog and returns its new contents. It sorts the entries in source
// order, with computed keys last. It removes location comments, and entries that are unused,
// untranslated or duplicated.
//
// If the catalog still has problems that [Project.Check] would report, Tidy returns them as an
// error along with the contents.
func (p *Project) Tidy(file string) (string, error) {
	target, err := p.findCatalog(file)
	if err != nil {
		return "", err
	}

	remaining := map[string]entry{}
	for _, e := range target.entries {
		e.comments = slices.DeleteFunc(e.comments, isLocationComment)
		if e.chinese != "" {
			remaining[e.key] = e
		}
	}

	target.entries = nil
	for _, key := range p.keys {
		if e, ok := remaining[key.Text]; ok {
			target.entries = append(target.entries, e)
			delete(remaining, key.Text)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(remaining)) {
		if e := remaining[key]; e.isComputed() {
			target.entries = append(target.entries, e)
		}
	}
	return target.String(), p.checkCatalog(target)
}

func isLocationComment(comment string) bool { return strings.HasPrefix(comment, locationPrefix) }

// isComputed reports whether the entry is marked with [computedFlag].
func (e entry) isComputed() bool { return slices.Contains(e.comments, computedFlag) }
