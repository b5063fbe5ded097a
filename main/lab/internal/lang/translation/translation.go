// Package translation keeps the project's Chinese texts in sync with the English originals. It
// handles two kinds of files: catalogs of short texts (see package words), and documents.
//
// A document is a Markdown file, a hints.txt file (explanations of failed checks), or the comments
// in a lab's starter code. Its translation is stored in the same directory, for example as
// README.zh.md, hints.zh.txt or raft.zh.go.txt.
//
// The unit of translation is a passage, such as a paragraph or a heading. In the translated file,
// each passage follows an HTML comment with the hash of the English passage. Editing the English
// changes the hash, so the passage counts as untranslated again. Markdown code blocks are copied
// from the English document, except for commands with comments, which are passages too.
package translation

import (
	"io/fs"
	"path"
	"strings"
)

// Documents lists glob patterns for the documents that must have a Chinese translation.
var Documents = []string{
	"README.md",
	"*/TOUR.md",
	"main/agreement/TOUR.md",
	"main/docs/install.md",
	"main/docs/run.md",
	"main/docs/experiments.md",
	"main/docs/failures.md",
	"main/docs/labs.md",
	"main/docs/glossary.md",
	"*/*/hints.txt",
	"*/*/*/hints.txt",
	"*/*/*/*/hints.txt",
	"*/*/*/*/*/hints.txt",
	"main/lab/internal/learn/skeleton/*.md",
	"main/lab/internal/learn/skeleton/labs/*/README.md.txt",
	"main/lab/internal/learn/skeleton/labs/*/*" + CodeExt,
	"main/lab/internal/learn/skeleton/protocol/*" + CodeExt,
	"main/lab/internal/learn/skeleton/service/*" + CodeExt,
	"main/lab/internal/learn/handout/README.md.txt",
}

// Find returns the names of the English documents in tree that match the glob patterns.
func Find(tree fs.FS, patterns []string) (names []string) {
	for _, pattern := range patterns {
		found, _ := fs.Glob(tree, pattern) // only a malformed pattern fails
		for _, name := range found {
			if !IsChinese(name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// chineseInfix replaces the first dot of a file name to give the name of the file's translation.
const chineseInfix = ".zh."

// ChineseName returns the name of a document's translation: README.zh.md for README.md.
func ChineseName(document string) string {
	dir, base := path.Split(document)
	return dir + strings.Replace(base, ".", chineseInfix, 1)
}

// IsChinese reports whether a file is the translation of a document.
func IsChinese(name string) bool { return strings.Contains(path.Base(name), chineseInfix) }
