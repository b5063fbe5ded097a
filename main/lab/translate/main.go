// Command translate keeps the Chinese translations in sync with the English originals. Run it in
// the root of the repository. main/docs/dev/translating.md describes the workflow.
//
// It handles three kinds of files:
//
//   - Documents, such as README.md, are translated passage by passage into a second file.
//   - Short texts (*.words) have both languages in one file. Each entry has a stamp, a
//     checksum that reveals a change to the English text.
//   - Message catalogs (*.po) translate the format strings in the Go source.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/textfile"
	"6.824/main/internal/atomicfile"
	"6.824/main/lab/internal/lang/translation"
	"6.824/main/lab/internal/lang/zh"
)

const usage = `usage: go run ./main/lab/translate
  [FILE …]              stamp short texts and copy code blocks, in these files or in all
  -todo [DOCUMENT]      print the passages to translate, or list the documents that have some
  -put DOCUMENT <SHEET  take translated passages
  -todo AREA.po         print the entries that a catalog of messages lacks
  AREA.po               sort it, drop its stale entries, and say what is still wrong
`

var (
	sameFlag = flag.Bool("same", false, "the translations of changed short texts are still right")
	todoFlag = flag.Bool("todo", false, "print what is left to translate")
	putFlag  = flag.Bool("put", false, "read translated passages from standard input")
)

var (
	repository = os.DirFS(".")
	errUsage   = errors.New(strings.TrimSpace(usage))
)

func main() {
	flag.Usage = func() {
		fmt.Fprint(os.Stderr, usage)
		flag.PrintDefaults()
	}
	flag.Parse()

	var files []string
	for _, arg := range flag.Args() {
		files = append(files, filepath.ToSlash(filepath.Clean(arg)))
	}
	if err := run(files); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// run dispatches to the task selected by the flags and the file names.
func run(files []string) error {
	switch {
	case *putFlag:
		if *todoFlag || len(files) != 1 {
			return errUsage
		}
		return importPassages(files[0])
	case *todoFlag:
		return printTodo(files)
	case len(files) == 0:
		return refreshAll()
	case len(files) == 1 && isMessageCatalog(files[0]):
		return tidyMessageCatalog(files[0])
	default:
		return refreshFiles(files)
	}
}

func isMessageCatalog(file string) bool { return path.Ext(file) == zh.Ext }

// printTodo prints what is left to translate in one file, or an overview if files is empty.
func printTodo(files []string) error {
	switch {
	case len(files) == 0:
		return listUnfinishedDocuments()
	case len(files) > 1:
		return errUsage
	case isMessageCatalog(files[0]):
		return printMissingMessages(files[0])
	default:
		return printMissingPassages(files[0])
	}
}

// listUnfinishedDocuments lists the documents that need work, with the amount of text to
// translate.
func listUnfinishedDocuments() error {
	for _, file := range translation.Find(repository, translation.Documents) {
		document, err := translation.Read(repository, file)
		if err != nil {
			return err
		}
		if worksheet := document.Worksheet(); worksheet != "" {
			fmt.Printf("%6d bytes  %s\n", len(worksheet), file)
		}
	}
	return nil
}

// printMissingPassages prints a worksheet with the passages of a document whose translation is
// missing or outdated.
func printMissingPassages(file string) error {
	document, err := translation.Read(repository, file)
	if err != nil {
		return err
	}
	_, err = fmt.Print(document.Worksheet())
	return err
}

// importPassages reads a completed worksheet from standard input, and adds its passages to the
// translation of a document. It saves the valid passages even if it rejects others.
func importPassages(file string) error {
	document, err := translation.Read(repository, file)
	if err != nil {
		return err
	}
	worksheet, err := io.ReadAll(textfile.Decode(os.Stdin))
	if err != nil {
		return err
	}

	before := document.TranslationFile()
	importErr := document.Import(string(worksheet))
	var saveErr error
	if after := document.TranslationFile(); after != before {
		saveErr = atomicfile.Save(translation.ChineseName(file), []byte(after))
	}
	return errors.Join(importErr, saveErr, document.Check())
}

// printMissingMessages prints an empty entry for each message that a catalog lacks.
func printMissingMessages(file string) error {
	project, err := zh.Open(repository)
	if err != nil {
		return err
	}
	entries, err := project.Missing(file)
	fmt.Print(entries)
	return err
}

// tidyMessageCatalog sorts a catalog, and removes its unused entries. It saves the result even if
// problems remain, and returns those problems as an error.
func tidyMessageCatalog(file string) error {
	project, err := zh.Open(repository)
	if err != nil {
		return err
	}
	content, tidyErr := project.Tidy(file)
	if content == "" {
		return tidyErr
	}
	saveErr := atomicfile.Save(path.Join(zh.Dir, path.Base(file)), []byte(content))
	return errors.Join(tidyErr, saveErr)
}

// refreshAll refreshes all short texts and documents in the repository.
func refreshAll() error {
	shortTexts, err := translation.Catalogs(repository)
	if err != nil {
		return err
	}
	documents := translation.Find(repository, translation.Documents)
	return refreshFiles(append(shortTexts, documents...))
}

// refreshFiles updates the checksums of short texts, and copies the code blocks of documents to
// their translations. It continues after an error.
func refreshFiles(files []string) error {
	var errs []error
	for _, file := range files {
		if path.Ext(file) == translation.CatalogExt {
			errs = append(errs, updateStamps(file))
		} else {
			errs = append(errs, copyCodeBlocks(file))
		}
	}
	return errors.Join(errs...)
}

// updateStamps updates the checksums in a file of short texts. Unless -same is set, it returns an
// error for each entry whose English text has changed while its translation has not.
func updateStamps(file string) error {
	content, err := textfile.ReadFile(file)
	if err != nil {
		return err
	}
	stamped, stampErr := translation.StampCatalog(string(content), *sameFlag)
	if stampErr != nil {
		stampErr = fmt.Errorf("%s: %w", file, stampErr)
	}
	saveErr := atomicfile.Save(file, []byte(stamped))
	return errors.Join(stampErr, saveErr)
}

// copyCodeBlocks copies a document's code blocks to its translation, if it has a translation.
func copyCodeBlocks(file string) error {
	document, err := translation.Read(repository, file)
	if err != nil {
		return err
	}
	if !document.HasTranslations() {
		return nil
	}

	// Do not save if Check finds problems: saving would drop the outdated passages, which the
	// translator still needs to see.
	if err := document.Check(); err != nil {
		return err
	}
	return atomicfile.Save(translation.ChineseName(file), []byte(document.TranslationFile()))
}
