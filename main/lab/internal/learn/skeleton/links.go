package skeleton

import (
	"cmp"
	"html"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"

	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/hints"
	"6.824/main/lab/internal/lang/zh"
)

// A medium is where an assignment is read. The zero value is a module.
type medium struct {
	site  bool
	tours bool // the site has the recorded tours
}

// An edition is the assignment of a lab for one medium and language.
type edition struct {
	medium
	lab  string
	lang words.Language
	book *hints.Book
}

// kitDir is the folder of the test kit.
const kitDir = "labrpc/labtest"

var suiteImport = regexp.MustCompile(`"6\.(824|5840)/([\w/]+test)"`)

// suitesImported returns the folders in the source tree of the suites that code imports.
func suitesImported(code []byte) (dirs []string) {
	for _, m := range suiteImport.FindAllStringSubmatch(string(code), -1) {
		if m[1] != "824" {
			m[2] = suites.NewerDir + "/" + m[2]
		}
		dirs = append(dirs, m[2])
	}
	return dirs
}

// suiteDir returns the folder of a lab's suite, "" for an unknown lab.
func suiteDir(lab string) string {
	test, _ := Test(SuiteOf(lab))
	for _, dir := range suitesImported(test) {
		if dir != kitDir {
			return dir
		}
	}
	return ""
}

// newEdition reads the hints that explain a lab's reports from the source tree at kit.
func newEdition(lab, kit string, m medium, lang words.Language) (edition, error) {
	dirs := []string{suiteDir(lab), suites.NewerDir + "/versiontest", kitDir, "raft/rafttest"}
	for i, dir := range dirs {
		dirs[i] = filepath.Join(kit, filepath.FromSlash(dir))
	}
	book, err := hints.Load(lang, dirs...)
	return edition{m, lab, lang, book}, err
}

// markdown returns the blocks that a reader gets. All languages have the same number of them.
func (e edition) markdown(blocks []block) (out []string) {
	inList := false
	for _, b := range blocks {
		item := ""
		switch {
		case b.verb == "":
			out = append(out, Renumber(e.lab, e.relink(b.in(e.lang))))
		case b.verb == "check" && e.site:
			out = append(out, e.explained(b.arg)...)
		case b.verb == "check":
			item = e.report(b.arg)
		default:
			item = e.see(b.arg)
		}
		if item != "" && inList {
			out[len(out)-1] += "\n- " + item
		} else if item != "" {
			out = append(out, "- "+item)
		}
		inList = item != ""
	}
	return out
}

func (e edition) say(key string, args ...any) string { return Texts.Say(e.lang, key, args...) }

// report returns a line by which the reader recognizes the report of a failed check.
func (e edition) report(check string) string {
	name := zh.For(e.lang).Of(check)
	headline := name
	if hint := e.book.On(check); hint != nil {
		headline = cmp.Or(hint.Headline, name)
	}
	return e.say("skeleton.report", "headline", headline, "check", name)
}

// explained returns that line with the report's explanations folded below it.
func (e edition) explained(check string) []string {
	line := codeSpan.ReplaceAllString(html.EscapeString(e.report(check)), "<code>$1</code>")
	blocks := []string{"<details>\n<summary>" + line + "</summary>"}
	if hint := e.book.On(check); hint != nil {
		text := words.Join(words.Join(hint.What, hint.Harm), hint.Rule)
		blocks = append(blocks, "<p>"+html.EscapeString(text)+"</p>")
	}
	return append(blocks, "</details>")
}

// see returns a line that leads to a scene, a challenge or a recorded run.
func (e edition) see(arg string) string {
	kind, id, _ := strings.Cut(arg, " ")
	lab, name, _ := strings.Cut(id, "/")
	play := "../play/index.html#lab=" + url.QueryEscape(lab)
	label := e.say("skeleton.scene")
	href := play + "&scene=" + url.QueryEscape(name)
	how := "`lab play " + id + "`"
	switch kind {
	case "challenge":
		label, href = e.say("skeleton.challenge"), play+"&setup="+url.QueryEscape(name)
	case "run":
		label = e.say("skeleton.run")
		href = "../tours/" + lab + ".html#" + name
		how = e.say("skeleton.run.how", "tour", lab, "heading", name)
	}
	if e.site && (e.tours || kind != "run") {
		how = "[" + id + "](" + href + ")"
	}
	return e.say("skeleton.see", "what", label, "how", how)
}

var (
	codeSpan = regexp.MustCompile("`([^`]*)`")
	// link also matches code, in which brackets are no link. Then its groups are empty.
	link = regexp.MustCompile("(?ms)\\A(?:    |\t|```).*|`[^`]*`|" +
		"\\[([^\\[\\]]+)\\]\\(([^()\\s]+)\\)")
)

// relink leaves only the text of those links that lead nowhere in the medium.
func (e edition) relink(text string) string {
	return link.ReplaceAllStringFunc(text, func(found string) string {
		m := link.FindStringSubmatch(found)
		lab, toLab := strings.CutPrefix(m[2], "lab:")
		switch {
		case toLab && e.site:
			return "[" + m[1] + "](" + lab + ".html)"
		case toLab, e.site && m[2] != "" && !strings.Contains(m[2], "://"):
			return m[1]
		}
		return found
	})
}
