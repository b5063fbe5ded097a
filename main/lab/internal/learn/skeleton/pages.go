package skeleton

import (
	"cmp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/screen"
)

// Page is the assignment, in the language of its module.
const Page = "README.md"

// Texts are the short texts of a new lab.
var Texts = words.MustLoad(files, "skeleton.words")

// Carried says what the folder .lab of a module has. given are the labs whose solutions are in it.
func Carried(lang words.Language, given []string) string {
	text := Texts.Say(lang, "skeleton.carried") + "\n"
	if given != nil {
		text += Texts.Say(lang, "skeleton.given", "labs", strings.Join(given, ", ")) + "\n"
	}
	return text
}

// text returns the assignment of a lab as blocks of Markdown, and the advice that all labs share.
// A line below the title says how to type its commands.
func text(lab, kit string, m medium, lang words.Language) ([]string, error) {
	blocks, err := assignment(files, lab)
	if err != nil {
		return nil, err
	}
	advice, err := readBlocks(files, "failures.md")
	if err != nil {
		return nil, err
	}
	e, err := newEdition(lab, kit, m, lang)
	if err != nil {
		return nil, err
	}
	first := e.say("skeleton.typing")
	if m.site {
		first = e.say("skeleton.begin", "lab", lab)
	}
	return slices.Insert(e.markdown(slices.Concat(blocks, advice)), 1, first), nil
}

// ForSite returns the assignment of a lab as blocks of Markdown, for the page labs/LAB.html of the
// site. All languages have the same blocks. Without tours, the site lacks the recorded runs.
func ForSite(lab, kit string, tours bool, lang words.Language) ([]string, error) {
	return text(lab, kit, medium{site: true, tours: tours}, lang)
}

// addPages adds the assignment to the files of a lab: as [Page] in one language, and beside it in
// the other.
func addPages(texts map[string][]byte, lab, kit string, first words.Language,
	given []string) error {
	names := map[words.Language]string{words.English: otherPage(words.English),
		words.Chinese: otherPage(words.Chinese)}
	names[cmp.Or(first, words.English)] = Page
	for lang, name := range names {
		blocks, err := text(lab, kit, medium{}, lang)
		if err != nil {
			return err
		}
		other := "[中文](" + names[words.Chinese] + ")"
		if lang == words.Chinese {
			other = "> " + words.ModelMade(lang) + " [English](" + names[words.English] + ")"
		} else { // in Chinese, Markdown would show a line break as a space
			blocks[1] = screen.Wrap(blocks[1], 99, "\n")
		}
		blocks = append(slices.Insert(blocks, 1, other), Texts.Say(lang, "skeleton.folder"),
			Carried(lang, given)+Texts.Say(lang, "skeleton.workflow"))
		texts[name] = []byte(strings.Join(blocks, "\n\n") + "\n")
	}
	return nil
}
