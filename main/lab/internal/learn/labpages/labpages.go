// Package labpages renders the labs directory of the website: a page with the assignment of each
// lab, and an index page that suggests an order for the labs.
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

const (
	// indexPage is the name of the index page. All other pages are named after their labs.
	indexPage = "index"

	// indexSource is the page of the manual from which the index page is generated.
	indexSource = "main/docs/labs.md"

	// generatedMarker ends each generated page, to distinguish it from a page that a teacher
	// wrote.
	generatedMarker = "<!-- written by lab site -->"
)

func pageNames() []string { return append(skeleton.Labs(), indexPage) }

func pagePath(name string) string { return "labs/" + name + ".html" }

// CheckDir returns an error if writing the pages to dir would overwrite a file that this package
// did not generate. This can happen even if dir holds a generated website, because earlier
// releases generated no labs directory and a teacher may have added one.
func CheckDir(dir string) error {
	for _, name := range pageNames() {
		page, err := os.ReadFile(filepath.Join(dir, pagePath(name)))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return err
		}
		if !bytes.Contains(page, []byte(generatedMarker)) {
			return fmt.Errorf("%s has a %q that lab site did not write: choose a new folder",
				dir, pagePath(name))
		}
	}
	return nil
}

// RenderAll renders all pages from the source tree at root, and returns them keyed by their paths
// in the website. Each page contains both languages and initially shows lang. hasTours says
// whether the pages may link to the tours.
func RenderAll(root string, hasTours bool, lang words.Language) (map[string][]byte, error) {
	pages := map[string][]byte{}
	for _, name := range pageNames() {
		page, err := renderPage(root, name, hasTours, lang)
		if err != nil {
			return nil, fmt.Errorf("the page of the labs %q: %w", name, err)
		}
		pages[pagePath(name)] = append(page, generatedMarker+"\n"...)
	}
	return pages, nil
}

// renderPage returns the HTML of the named page.
func renderPage(root, name string, hasTours bool, lang words.Language) ([]byte, error) {
	english, err := readBlocks(root, name, hasTours, words.English)
	if err != nil {
		return nil, err
	}
	chinese, err := readBlocks(root, name, hasTours, words.Chinese)
	if err != nil {
		return nil, err
	}
	page, err := tour.TextPage(english, chinese, lang)
	if err != nil {
		return nil, err
	}
	return frontpage.AddHomeLink(page)
}

// readBlocks returns the Markdown blocks of the named page in one language.
func readBlocks(root, name string, hasTours bool, lang words.Language) ([]string, error) {
	if name == indexPage {
		return readIndexBlocks(root, lang)
	}
	return skeleton.RenderForSite(name, root, hasTours, lang)
}

// readIndexBlocks returns the Markdown blocks of [indexSource], adapted to the website.
func readIndexBlocks(root string, lang words.Language) ([]string, error) {
	source, err := textfile.ReadFile(filepath.Join(root, indexSource))
	if err != nil {
		return nil, err
	}
	var translations translation.Passages
	if lang == words.Chinese {
		translations, err = translation.Load(os.DirFS(root), indexSource)
		if err != nil {
			return nil, err
		}
	}

	var blocks []string
	for _, block := range translation.Split(source) {
		if block.IsLanguageLink() {
			continue // skip the link to the Chinese version: the website has a language button
		}
		text := strings.TrimRight(translations.Translate(block.Text), "\n")
		blocks = append(blocks, markdownLink.ReplaceAllStringFunc(text, rewriteLink))
	}
	return blocks, nil
}

// markdownLink matches "[text](target)" and captures the text.
var markdownLink = regexp.MustCompile(`\[([^\[\]]+)\]\([^()\s]+\)`)

// rewriteLink points a Markdown link whose text is a lab's name at that lab's page. Any other link
// is replaced by its text, because the website does not include the manual.
func rewriteLink(link string) string {
	text := markdownLink.FindStringSubmatch(link)[1]
	lab := strings.Trim(text, "`")
	if !slices.Contains(skeleton.Labs(), lab) {
		return text
	}
	return "[" + text + "](" + lab + ".html)"
}
