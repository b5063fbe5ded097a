package skeleton

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/screen"
)

// Readme is the file in a student's module that contains the assignment in the module's language.
const Readme = "README.md"

// Texts holds the localized sentences that are added to assignments or printed by "lab new".
var Texts = words.MustLoad(files, "skeleton.words")

// LibraryNote returns a note about the .lab directory, which holds a module's copy of our library.
// If the copy contains the solutions of solvedLabs, the note warns against publishing them.
func LibraryNote(lang words.Language, solvedLabs []string) string {
	note := Texts.Say(lang, "skeleton.carried") + "\n"
	if solvedLabs != nil {
		note += Texts.Say(lang, "skeleton.given", "labs", strings.Join(solvedLabs, ", ")) + "\n"
	}
	return note
}

// renderPage returns the Markdown blocks of a lab's assignment, followed by the debugging advice
// that all labs share. The first block is the title.
func renderPage(lab, libraryDir string, dest destination, lang words.Language) ([]string, error) {
	assignment, err := readAssignment(files, lab)
	if err != nil {
		return nil, err
	}
	advice, err := readBlocks(files, "failures.md")
	if err != nil {
		return nil, err
	}
	r, err := newRenderer(lab, libraryDir, dest, lang)
	if err != nil {
		return nil, err
	}
	return r.render(slices.Concat(assignment, advice)), nil
}

// RenderForSite returns the Markdown blocks for the website's page labs/LAB.html. The blocks of
// the two languages correspond one to one. hasTours says whether the page may link to the tours.
func RenderForSite(lab, libraryDir string, hasTours bool, lang words.Language) ([]string, error) {
	blocks, err := renderPage(lab, libraryDir, destination{isSite: true, hasTours: hasTours}, lang)
	if err != nil {
		return nil, err
	}
	howToStart := Texts.Say(lang, "skeleton.begin", "lab", lab)
	return slices.Insert(blocks, 1, howToStart), nil // directly below the title
}

// addReadmes adds the assignment in both languages to contents, the files of a new module. The
// version in moduleLang gets the name README.md. Each version ends with the [LibraryNote] for
// solvedLabs.
func addReadmes(contents map[string][]byte, lab, libraryDir string, moduleLang words.Language,
	solvedLabs []string) error {
	fileNames := map[words.Language]string{
		words.English: secondaryReadme(words.English),
		words.Chinese: secondaryReadme(words.Chinese),
	}
	if moduleLang == "" {
		moduleLang = words.English
	}
	fileNames[moduleLang] = Readme

	for lang, name := range fileNames {
		blocks, err := renderPage(lab, libraryDir, destination{isSite: false}, lang)
		if err != nil {
			return err
		}
		blocks = slices.Insert(blocks, 1, readmeIntro(lang, fileNames)...)
		folderHeading := Texts.Say(lang, "skeleton.folder")
		folderNote := LibraryNote(lang, solvedLabs) + Texts.Say(lang, "skeleton.workflow")
		blocks = append(blocks, folderHeading, folderNote)
		contents[name] = []byte(strings.Join(blocks, "\n\n") + "\n")
	}
	return nil
}

// readmeIntro returns the blocks that follow the title of a README: a link to the README in the
// other language, and a note on how to invoke the lab command. fileNames holds the README's name
// in each language.
func readmeIntro(lang words.Language, fileNames map[words.Language]string) []string {
	instructions := Texts.Say(lang, "skeleton.typing")
	if lang == words.Chinese {
		// Chinese text is not wrapped, because Markdown renders a line break as a space.
		link := "> " + words.ModelMade(lang) + " [English](" + fileNames[words.English] + ")"
		return []string{link, instructions}
	}
	const lineWidth = 99
	link := "[中文](" + fileNames[words.Chinese] + ")"
	return []string{link, screen.Wrap(instructions, lineWidth, "\n")}
}
