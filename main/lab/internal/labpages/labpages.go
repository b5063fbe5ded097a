// Package labpages makes the pages of the site that have the assignments, and the one that orders
// the labs.
package labpages

import (
	"fmt"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/textfile"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/frontpage"
	"6.824/main/lab/internal/skeleton"
	"6.824/main/lab/internal/tour"
	"6.824/main/lab/internal/translation"
)

// order is the page of the manual that orders the labs.
const order = "main/docs/labs.md"

// All returns the pages by their paths in the site. They open in lang. root is the source tree, and
// tours says whether the site has the recorded tours.
func All(root string, tours bool, lang words.Language) (map[string][]byte, error) {
	pages := map[string][]byte{}
	for _, name := range append(skeleton.Labs(), "index") {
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
		pages["labs/"+name+".html"] = page
	}
	return pages, nil
}

// bilingual returns a page with the blocks of both languages.
func bilingual(blocks func(words.Language) ([]string, error), lang words.Language) ([]byte, error) {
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
	text, err := textfile.ReadFile(path.Join(root, order))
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
