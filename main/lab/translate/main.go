// Command translate keeps the Chinese texts in step with the English ones. Run it in the root of
// the repository; main/docs/dev/translating.md describes the work.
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
	same = flag.Bool("same", false, "the translations of changed short texts are still right")
	todo = flag.Bool("todo", false, "print what is left to translate")
	put  = flag.Bool("put", false, "read translated passages from standard input")
	tree = os.DirFS(".")
)

func main() {
	flag.Usage = func() {
		fmt.Fprint(os.Stderr, usage)
		flag.PrintDefaults()
	}
	flag.Parse()
	var names []string
	for _, name := range flag.Args() {
		names = append(names, filepath.ToSlash(filepath.Clean(name)))
	}
	if err := run(names); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(names []string) error {
	switch {
	case !*put && len(names) == 1 && path.Ext(names[0]) == zh.Ext:
		return messages(names[0])
	case *todo && !*put && len(names) == 0:
		return listWork()
	case *todo != *put && len(names) == 1:
		d, err := translation.Read(tree, names[0])
		if err != nil {
			return err
		}
		if *put {
			return take(d, names[0])
		}
		_, err = fmt.Print(d.Sheet())
		return err
	case *todo || *put:
		return errors.New(strings.TrimSpace(usage))
	case len(names) == 0:
		catalogs, err := translation.Catalogs(tree)
		if err != nil {
			return err
		}
		names = append(catalogs, translation.Find(tree, translation.Documents)...)
	}
	var errs []error
	for _, name := range names {
		errs = append(errs, refresh(name))
	}
	return errors.Join(errs...)
}

// messages prints the entries that a catalog of messages lacks, or tidies it.
func messages(name string) error {
	p, err := zh.Open(tree)
	if err != nil {
		return err
	}
	if *todo {
		missing, err := p.Missing(name)
		fmt.Print(missing)
		return err
	}
	tidy, err := p.Tidy(name)
	if tidy == "" {
		return err
	}
	return errors.Join(err, atomicfile.Save(path.Join(zh.Dir, path.Base(name)), []byte(tidy)))
}

// listWork lists the documents with the size of their sheets.
func listWork() error {
	for _, name := range translation.Find(tree, translation.Documents) {
		d, err := translation.Read(tree, name)
		if err != nil {
			return err
		}
		if sheet := d.Sheet(); sheet != "" {
			fmt.Printf("%6d bytes  %s\n", len(sheet), name)
		}
	}
	return nil
}

// take adds the passages on standard input to a translation.
func take(d *translation.Document, name string) error {
	sheet, err := io.ReadAll(textfile.Decode(os.Stdin))
	if err != nil {
		return err
	}
	before := d.File()
	refused := d.Put(string(sheet))
	if d.File() != before {
		err = atomicfile.Save(translation.Name(name), []byte(d.File()))
	}
	return errors.Join(refused, err, d.Check())
}

// refresh stamps a file of short texts, or copies a document's code blocks to its translation.
func refresh(name string) error {
	if path.Ext(name) == translation.CatalogExt {
		text, err := textfile.ReadFile(name)
		if err != nil {
			return err
		}
		stamped, refused := translation.StampCatalog(string(text), *same)
		if refused != nil {
			refused = fmt.Errorf("%s: %w", name, refused)
		}
		return errors.Join(refused, atomicfile.Save(name, []byte(stamped)))
	}
	d, err := translation.Read(tree, name)
	if err != nil || !d.Begun() {
		return err
	}
	if err := d.Check(); err != nil { // the outdated passages stay, for the translator to see
		return err
	}
	return atomicfile.Save(translation.Name(name), []byte(d.File()))
}
