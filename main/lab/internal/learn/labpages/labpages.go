// Package labpages makes the pages of the site that have the assignments, and the one that orders
// the labs.
package labpages

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/textfile"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/lang/translation"
	"6.824/main/lab/internal/learn/frontpage"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/learn/tour"
)

// order is the page of the manual that orders the labs.
const order = "main/docs/labs.md"

// mark ends each page, so that [CheckDir] can tell it from a teacher's own.
const mark = "<!-- written by lab site -->"

func names() []string { return append(skeleton.Labs(), "index") }

func pathOf(name string) string { return "labs/" + name + ".html" }

// CheckDir returns an error if writing the pages to dir would overwrite somebody's own. Those may
// also lie beside the site of an earlier release, which had no folder labs.
func CheckDir(dir string) error {
	for _, name := range names() {
		page, err := os.ReadFile(filepath.Join(dir, pathOf(name)))
		switch {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return err
		case !bytes.Contains(page, []byte(mark)):
			return fmt.Errorf("%s has a %q that lab site did not write: choose a new folder", dir,
				pathOf(name))
		}
	}
	return nil
}

// All returns the pages by their paths in the site. They open in lang. root is the source tree,
// and tours says whether the site has the recorded tours.
func All(root string, tours bool, lang words.Language) (map[string][]byte, error) {
	pages := map[string][]byte{}
	for _, name := range names() {
		blocks := func(in words.Language) ([]string, error) {
			if name == "index" {
				return ordered(root, in)
			}
			return skeleton.ForSite(name, root, tours, in)
		}
		page, err := bilingual(blocks, lang)
		if err != nil {
			return nil, fmt.Errorf("the page of the labs %q: %w", name, err)
		}
		pages[pathOf(name)] = append(page, mark+"\n"...)
	}
	return pages, nil
}

// bilingual returns a page with the blocks of both languages.
func bilingual(blocks func(words.Language) ([]string, error),
	lang words.Language) ([]byte, error) {
	english, err := blocks(words.English)
	if err != nil {
		return nil, err
	}
	chinese, err := blocks(words.Chinese)
	if err != nil {
		return nil, err
	}
	page, err := tour.TextPage(english, chinese, lang)
	if err != nil {
		return nil, err
	}
	return frontpage.WayBack(page)
}

var link = regexp.MustCompile(`\[([^\[\]]+)\]\([^()\s]+\)`)

// ordered returns the blocks of [order] for the site. A link whose text is the name of a lab leads
// to its assignment. The site lacks the manual, so of other links only the text stays.
func ordered(root string, lang words.Language) (blocks []string, err error) {
	text, err := textfile.ReadFile(filepath.Join(root, order))
	if err != nil {
		return nil, err
	}
	translated := translation.Passages{}
	if lang == words.Chinese {
		if translated, err = translation.Load(os.DirFS(root), order); err != nil {
			return nil, err
		}
	}
	for _, b := range translation.Split(text) {
		if strings.HasPrefix(b.Text, "[中文]") { // the page has a switch
			continue
		}
		block := strings.TrimRight(translated.Of(b.Text), "\n")
		blocks = append(blocks, link.ReplaceAllStringFunc(block, func(found string) string {
			text := link.FindStringSubmatch(found)[1]
			if lab := strings.Trim(text, "`"); slices.Contains(skeleton.Labs(), lab) {
				return "[" + text + "](" + lab + ".html)"
			}
			return text
		}))
	}
	return blocks, nil
}
