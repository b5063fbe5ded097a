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

var texts = words.MustLoad(files, "page/*.words")

// page is what the templates need.
type page struct {
	Lang   words.Language
	Stops  []stop
	Linked bool        // the site has the recorded pages
	Status site.Status // of a page that is not recorded yet
}

// Front returns the front page, which opens in lang. If the site has no recorded pages, it names
// the commands that make them.
func Front(lang words.Language, recorded bool) ([]byte, error) {
	return page{Lang: lang, Stops: stops, Linked: recorded}.render("front")
}

// Waiting returns the page that stands in for a recorded one. It says how far the recording is, or
// why it has failed.
func Waiting(lang words.Language, status site.Status) ([]byte, error) {
	return page{Lang: lang, Status: status}.render("waiting")
}

// render executes a template. Its texts are filled in, for readers without JavaScript, and the
// program at its end gets those that it has used.
func (p page) render(name string) ([]byte, error) {
	all := catalog.Texts()
	used := words.Catalog{}
	maps.Copy(all, texts)
	text := func(key string) (string, error) {
		if !all.Has(key) {
			return "", fmt.Errorf("no text %q", key)
		}
		used[key] = all[key]
		return all.Say(p.Lang, key), nil
	}
	t, err := template.New("").Funcs(template.FuncMap{
		"text":    text,
		"model":   words.ModelMade,
		"tour":    tourPath,
		"name":    func() string { return playpage.SiteName },
		"table":   func() string { return Table },
		"colors":  func() template.CSS { return template.CSS(playpage.Colors) },
		"faces":   func() template.JS { return template.JS(playpage.Faces) },
		"program": func() template.JS { return template.JS(words.Program() + used.Script()) },
	}).ParseFS(files, "page/*.html", "page/*.css", "page/*.js")
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	err = t.ExecuteTemplate(&b, name, p)
	return b.Bytes(), err
}

// WayBack returns a recorded page with a link to the front page at its top.
func WayBack(page []byte) ([]byte, error) {
	const body = "<body>"
	if !bytes.Contains(page, []byte(body)) {
		return nil, errors.New("the page has no body")
	}
	link := fmt.Appendf(nil, `%s<p class="home"><a href="../index.html">← %s</a></p>`, body,
		playpage.SiteName)
	return bytes.Replace(page, []byte(body), link, 1), nil
}
