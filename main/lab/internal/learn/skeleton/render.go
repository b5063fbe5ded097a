package skeleton

import (
	"html"
	"net/url"
	"regexp"
	"strings"

	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/hints"
	"6.824/main/lab/internal/lang/zh"
)

// A destination describes where an assignment will be read. The zero value stands for the README
// of a student's module.
type destination struct {
	isSite   bool // the assignment is a page of the website
	hasTours bool // the website includes the tours, so the assignment can link to them
}

// A renderer turns the blocks of an assignment into ordinary Markdown, for one destination and
// language. It expands two directives: "check" describes a check of the test suite, and "see"
// refers to a playground or a tour.
type renderer struct {
	destination
	lab   string
	lang  words.Language
	hints *hints.Book // explanations of the lab's checks
}

// newRenderer returns a renderer that uses the hints from the source tree in libraryDir.
func newRenderer(lab, libraryDir string, dest destination, lang words.Language) (renderer, error) {
	book, err := loadHints(lab, libraryDir, lang)
	if err != nil {
		return renderer{}, err
	}
	return renderer{destination: dest, lab: lab, lang: lang, hints: book}, nil
}

// render returns one string of Markdown per output block. The number of output blocks does not
// depend on the language, so the website can pair each block with its translation.
func (r renderer) render(blocks []block) []string {
	var out []string
	inList := false
	addListItem := func(item string) { // consecutive items share one block
		if inList {
			out[len(out)-1] += "\n- " + item
		} else {
			out = append(out, "- "+item)
		}
		inList = true
	}
	addBlocks := func(markdown ...string) {
		out = append(out, markdown...)
		inList = false
	}

	for _, block := range blocks {
		switch block.directive {
		case checkDirective:
			if r.isSite {
				addBlocks(r.renderCheckDetails(block.arg)...)
			} else {
				addListItem(r.renderCheck(block.arg))
			}
		case seeDirective:
			addListItem(r.renderReference(block.arg))
		default:
			text := r.rewriteLinks(block.text(r.lang))
			addBlocks(Renumber(r.lab, text))
		}
	}
	return out
}

// localize returns the text with the given key in the renderer's language. args are alternating
// names and values of placeholders.
func (r renderer) localize(key string, args ...any) string {
	return Texts.Say(r.lang, key, args...)
}

// renderCheck returns a line that quotes the headline of the failure report for the named check.
func (r renderer) renderCheck(check string) string {
	name := zh.For(r.lang).Of(check)
	headline := name
	if hint := r.hints.HintFor(check); hint != nil && hint.Headline != "" {
		headline = hint.Headline
	}
	return r.localize("skeleton.report", "headline", headline, "check", name)
}

// codeSpan matches inline code in Markdown, and captures the text between the backticks.
var codeSpan = regexp.MustCompile("`([^`]*)`")

// renderCheckDetails returns the blocks of an HTML <details> element. The element shows the line
// from [renderer.renderCheck], and expands to an explanation of the check.
func (r renderer) renderCheckDetails(check string) []string {
	summary := html.EscapeString(r.renderCheck(check))
	summary = codeSpan.ReplaceAllString(summary, "<code>$1</code>")
	blocks := []string{"<details>\n<summary>" + summary + "</summary>"}
	if hint := r.hints.HintFor(check); hint != nil {
		explanation := words.Join(words.Join(hint.Explanation, hint.Impact), hint.Rule)
		blocks = append(blocks, "<p>"+html.EscapeString(explanation)+"</p>")
	}
	return append(blocks, "</details>")
}

// renderReference renders the argument of a "see" directive, such as "challenge raft/figure-8". The
// result has a link if the target is on the website, and otherwise the command that opens it.
func (r renderer) renderReference(arg string) string {
	kind, id, _ := strings.Cut(arg, " ")
	lab, name, _ := strings.Cut(id, "/")
	playgroundURL := "../play/index.html#lab=" + url.QueryEscape(lab)

	var label, href string
	howToOpen := "`lab play " + id + "`"
	canLink := r.isSite
	switch kind {
	case "run":
		label = r.localize("skeleton.run")
		href = "../tours/" + lab + ".html#" + name
		howToOpen = r.localize("skeleton.run.how", "tour", lab, "heading", name)
		canLink = r.isSite && r.hasTours
	case "challenge":
		label = r.localize("skeleton.challenge")
		href = playgroundURL + "&setup=" + url.QueryEscape(name)
	default: // "scene"
		label = r.localize("skeleton.scene")
		href = playgroundURL + "&scene=" + url.QueryEscape(name)
	}
	if canLink {
		howToOpen = "[" + id + "](" + href + ")"
	}
	return r.localize("skeleton.see", "what", label, "how", howToOpen)
}

// linkOrCode matches a Markdown link, and captures its text and target. It also matches code, with
// empty captures, so that an expression like `a[i](j)` is not mistaken for a link.
var linkOrCode = regexp.MustCompile(
	"(?ms)\\A(?:    |\t|```).*" + // a code block
		"|`[^`]*`" + // inline code
		`|\[([^\[\]]+)\]\(([^()\s]+)\)`) // [text](target)

// rewriteLinks adapts the links in a block to the destination. Links to other assignments work only
// on the website, and links to the skeleton's files work only in a module. A link that would not
// work is replaced by its text.
func (r renderer) rewriteLinks(markdown string) string {
	return linkOrCode.ReplaceAllStringFunc(markdown, func(original string) string {
		match := linkOrCode.FindStringSubmatch(original)
		text, target := match[1], match[2]

		if lab, isAssignment := strings.CutPrefix(target, "lab:"); isAssignment {
			if r.isSite {
				return "[" + text + "](" + lab + ".html)"
			}
			return text
		}
		isFile := target != "" && !strings.Contains(target, "://")
		if isFile && r.isSite {
			return text
		}
		return original
	})
}
