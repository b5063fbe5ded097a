// Package frontpage renders the front page of the website, which leads the reader through the
// playgrounds, the tours and the table that compares protocols. It also renders the placeholder
// that "lab play" serves while it generates a tour or the table.
package frontpage

import (
	"bytes"
	"embed"
	"errors"
	"fmt"
	"html/template"
	"maps"

	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/learn/playpage"
	"6.824/main/lab/internal/learn/site"
	"6.824/main/lab/internal/play/catalog"
)

//go:embed page
var files embed.FS

// texts holds the English and Chinese texts of both pages.
var texts = words.MustLoad(files, "page/*.words")

// pageData is the input of the templates in page/page.html.
type pageData struct {
	Lang     words.Language
	Topics   []topic
	HasTours bool        // whether the website includes the tours and the table of protocols
	Status   site.Status // the progress that the placeholder page shows
}

// RenderFront returns the front page, which initially shows lang. If the website does not include
// the tours, the page shows the commands that generate them instead of links.
func RenderFront(lang words.Language, hasTours bool) ([]byte, error) {
	return render("front", pageData{Lang: lang, Topics: topics, HasTours: hasTours})
}

// RenderPlaceholder returns the placeholder for a page that is still being generated. The
// placeholder shows the progress, or the reason why generation failed.
func RenderPlaceholder(lang words.Language, status site.Status) ([]byte, error) {
	return render("waiting", pageData{Lang: lang, Status: status})
}

// render executes the named template. Texts are written directly into the HTML, so the page is
// readable without JavaScript. The script at the end of the page receives every text that the
// template used, in both languages, so that the reader can switch languages.
func render(name string, data pageData) ([]byte, error) {
	allTexts := catalog.Texts()
	maps.Copy(allTexts, texts)
	usedTexts := words.Catalog{}
	localize := func(key string) (string, error) {
		if !allTexts.Has(key) {
			return "", fmt.Errorf("no text %q", key)
		}
		usedTexts[key] = allTexts[key]
		return allTexts.Say(data.Lang, key), nil
	}

	funcs := template.FuncMap{
		"text":    localize,
		"model":   words.ModelMade, // the notice that a text is machine-translated
		"tour":    tourPath,
		"name":    func() string { return playpage.SiteName },
		"table":   func() string { return TablePath },
		"colors":  func() template.CSS { return template.CSS(playpage.Colors) },
		"faces":   func() template.JS { return template.JS(playpage.Faces) },
		"program": func() template.JS { return template.JS(words.Program() + usedTexts.Script()) },
	}
	templates, err := template.New("").Funcs(funcs).
		ParseFS(files, "page/*.html", "page/*.css", "page/*.js")
	if err != nil {
		return nil, err
	}

	var page bytes.Buffer
	err = templates.ExecuteTemplate(&page, name, data)
	return page.Bytes(), err
}

// AddHomeLink inserts a link to the front page at the top of an HTML page. The page must be
// located one directory below the root of the website.
func AddHomeLink(page []byte) ([]byte, error) {
	const body = "<body>"
	if !bytes.Contains(page, []byte(body)) {
		return nil, errors.New("the page has no body")
	}
	link := fmt.Appendf(nil, `%s<p class="home"><a href="../index.html">← %s</a></p>`, body,
		playpage.SiteName)
	return bytes.Replace(page, []byte(body), link, 1), nil
}
