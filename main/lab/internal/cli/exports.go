package cli

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"syscall"

	"6.824/main/internal/atomicfile"
	"6.824/main/internal/outfile"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/export"
	"6.824/main/lab/internal/grade/roster"
)

// exports are the flags with which lab grade and lab merge write grades.
type exports struct {
	json             bool
	csv, junit, html string

	rosterFile, upload, column string
	roster                     *roster.Roster // set by check
}

func (e *exports) register(f *flag.FlagSet) {
	f.BoolVar(&e.json, "json", false, "print the results as JSON objects, a line each")
	f.StringVar(&e.csv, "csv", "", "write the points to `FILE`, for a gradebook")
	f.StringVar(&e.junit, "junit", "", "write the graded tests to `FILE` as JUnit XML, for CI")
	f.StringVar(&e.html, "html", "",
		"write a page with the points per part and the most common failures to `FILE`")
	f.StringVar(&e.rosterFile, "roster", "",
		"match the submissions with the students in `FILE`: a CSV of Canvas, Moodle or your own")
	f.StringVar(&e.upload, "upload", "",
		"write the roster with the points to `FILE`, for Canvas or Moodle to import")
	f.StringVar(&e.column, "column", "", "with -upload, put the points into the column `TITLE`")
}

func (e *exports) files() []string { return []string{e.csv, e.junit, e.html, e.upload} }

// check reads the roster. It returns an error if one of the exports or the command's other outputs
// can't be written, or would overwrite another one or an input.
func (e *exports) check(inputs []outfile.Input, others ...outfile.Output) error {
	if err := e.readRoster(); err != nil {
		return err
	}
	upload := outfile.Output{Path: e.upload}
	if e.roster != nil {
		upload.Mark = e.roster.UploadMark()
	}
	return outfile.CheckAgainst(
		append(inputs, outfile.Input{Path: e.rosterFile, What: "the roster"}),
		append(others,
			outfile.Output{Path: e.csv, Mark: export.CSVMark},
			outfile.Output{Path: e.junit, Mark: export.JUnitMark},
			outfile.Output{Path: e.html, Mark: export.PageMark},
			upload)...)
}

func (e *exports) readRoster() (err error) {
	switch {
	case e.upload == "" && e.column != "":
		return errors.New("-column needs -upload")
	case e.rosterFile == "" && e.upload != "":
		return errors.New("-upload needs -roster")
	case e.rosterFile == "":
		return nil
	}
	if e.roster, err = roster.Read(e.rosterFile); err == nil && e.upload != "" {
		_, err = e.roster.Column(e.column)
	}
	if err != nil {
		return fmt.Errorf("-roster %s: %w", e.rosterFile, err)
	}
	return nil
}

// assign finds the authors of the submissions, if there is a roster.
func (e *exports) assign(book *grade.Gradebook) {
	if e.roster != nil {
		e.roster.Assign(book)
	}
}

func (e *exports) writeUpload(book grade.Gradebook, out io.Writer) error {
	u, err := e.roster.Upload(book, e.column)
	if err == nil {
		err = atomicfile.Replace(e.upload, u.Write)
	}
	if err != nil {
		return fmt.Errorf("-upload: %w", err)
	}
	if e.json {
		out = os.Stderr
	}
	fmt.Fprintf(out, "%s has %s.\n", e.upload, u.Summary)
	return nil
}

func (e *exports) write(book grade.Gradebook, out io.Writer) (err error) {
	if e.upload != "" {
		err = e.writeUpload(book, out)
	}
	for file, write := range map[string]func(io.Writer, grade.Gradebook) error{
		e.csv: export.CSV, e.junit: export.JUnit, e.html: export.Page} {
		if file != "" {
			err = errors.Join(err,
				atomicfile.Replace(file, func(w io.Writer) error { return write(w, book) }))
		}
	}
	return err
}

// printClass prints a table or JSON. It returns an error if the output can't be written.
func (e *exports) printClass(book grade.Gradebook, out screen.Screen) error {
	if e.json {
		book.PrintRest(os.Stderr)
		return grade.WriteJSON(out, book.Reports)
	}
	return printChecked(out, book.Print)
}

// printChecked calls print, and returns an error if a write to the output has failed.
func printChecked(out screen.Screen, print func(screen.Screen)) error {
	w := &errWriter{Writer: out.Writer}
	out.Writer = w
	print(out)
	if w.err != nil && !errors.Is(w.err, syscall.EPIPE) {
		return errors.New("the grades could not be printed")
	}
	return nil
}
