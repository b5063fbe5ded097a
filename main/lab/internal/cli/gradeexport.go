package cli

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"

	"6.824/main/internal/atomicfile"
	"6.824/main/internal/charset"
	"6.824/main/internal/outfile"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/export"
	"6.824/main/lab/internal/grade/roster"
)

// A gradeExporter writes grades in the formats that its flags select. "lab grade" and "lab merge"
// share these flags.
type gradeExporter struct {
	asJSON    bool
	csvFile   string
	junitFile string
	htmlFile  string

	// A roster is the list of a class's students. The upload file is a copy of the roster with the
	// points filled in, for import into a system such as Canvas or Moodle.
	rosterFile   string
	uploadFile   string
	uploadColumn string
	roster       *roster.Roster // set by prepare; nil without -roster

	rosterEncoding charset.Encoding
}

func (e *gradeExporter) define(flags *flag.FlagSet) {
	flags.BoolVar(&e.asJSON, "json", false, "print the results as JSON objects, a line each")
	flags.StringVar(&e.csvFile, "csv", "", "write the points to `FILE`, for a gradebook")
	flags.StringVar(&e.junitFile, "junit", "",
		"write the graded tests to `FILE` as JUnit XML, for CI")
	flags.StringVar(&e.htmlFile, "html", "",
		"write a page with the points per part and the most common failures to `FILE`")
	flags.StringVar(&e.rosterFile, "roster", "",
		"match the submissions with the students in `FILE`: a CSV of Canvas, Moodle or your own")
	flags.Var(&e.rosterEncoding, "roster-encoding",
		"the roster is not UTF-8, but in the encoding `NAME`, such as gbk or windows-1252")
	flags.StringVar(&e.uploadFile, "upload", "",
		"write the roster with the points to `FILE`, for Canvas or Moodle to import")
	flags.StringVar(&e.uploadColumn, "column", "",
		"with -upload, put the points into the column `TITLE`")
}

// outputFiles returns the paths of the exports. The path of an export that was not requested is
// "".
func (e *gradeExporter) outputFiles() []string {
	return []string{e.csvFile, e.junitFile, e.htmlFile, e.uploadFile}
}

// hasGradeOnlyFlag reports whether any flag other than -json is set. These flags do not apply to
// the results of "lab run".
func (e *gradeExporter) hasGradeOnlyFlag() bool {
	values := append(e.outputFiles(), e.rosterFile, e.uploadColumn)
	return slices.ContainsFunc(values, func(value string) bool { return value != "" })
}

// prepare reads the roster. It also checks that the exports and the command's other outputs can be
// written, and would overwrite neither each other nor one of the inputs.
func (e *gradeExporter) prepare(inputs []outfile.Input, otherOutputs ...outfile.Output) error {
	if err := e.readRoster(); err != nil {
		return err
	}
	inputs = append(inputs, outfile.Input{Path: e.rosterFile, Description: "the roster"})

	// Each output's Mark identifies a file written by an earlier export, which is safe to
	// overwrite.
	upload := outfile.Output{Path: e.uploadFile}
	if e.roster != nil {
		upload.Mark = e.roster.UploadMark()
	}
	outputs := append(otherOutputs,
		outfile.Output{Path: e.csvFile, Mark: export.CSVMark},
		outfile.Output{Path: e.junitFile, Mark: export.JUnitMark},
		outfile.Output{Path: e.htmlFile, Mark: export.PageMark},
		upload,
	)
	return outfile.CheckAgainst(inputs, outputs...)
}

// readRoster validates -roster, -upload and -column, and loads the roster into e.roster. With
// -upload, the roster must have a column for the points.
func (e *gradeExporter) readRoster() error {
	switch {
	case e.uploadColumn != "" && e.uploadFile == "":
		return errors.New("-column needs -upload")
	case e.uploadFile != "" && e.rosterFile == "":
		return errors.New("-upload needs -roster")
	case !e.rosterEncoding.IsUTF8() && e.rosterFile == "":
		return errors.New("-roster-encoding needs -roster")
	case e.rosterFile == "":
		return nil
	}

	students, err := roster.Read(e.rosterFile, e.rosterEncoding)
	if err != nil {
		return fmt.Errorf("-roster %s: %w", e.rosterFile, err)
	}
	if e.uploadFile != "" {
		if _, err := students.GradeColumn(e.uploadColumn); err != nil {
			return fmt.Errorf("-roster %s: %w", e.rosterFile, err)
		}
	}
	e.roster = students
	return nil
}

// matchStudents records in book which student wrote each submission, if there is a roster.
func (e *gradeExporter) matchStudents(book *grade.Gradebook) {
	if e.roster != nil {
		e.roster.Assign(book)
	}
}

// writeFiles writes all requested exports. An error in one file does not prevent the others.
func (e *gradeExporter) writeFiles(book grade.Gradebook, out io.Writer) error {
	write := func(path string, encode func(io.Writer, grade.Gradebook) error) error {
		if path == "" {
			return nil
		}
		return atomicfile.Replace(path, func(w io.Writer) error { return encode(w, book) })
	}
	return errors.Join(
		e.writeUpload(book, out),
		write(e.csvFile, export.CSV),
		write(e.junitFile, export.JUnit),
		write(e.htmlFile, export.Page),
	)
}

// writeUpload writes e.uploadFile, if it is set, and prints a summary of its content.
func (e *gradeExporter) writeUpload(book grade.Gradebook, out io.Writer) error {
	if e.uploadFile == "" {
		return nil
	}
	upload, err := e.roster.Upload(book, e.uploadColumn)
	if err != nil {
		return fmt.Errorf("-upload: %w", err)
	}
	if err := atomicfile.Replace(e.uploadFile, upload.Write); err != nil {
		return fmt.Errorf("-upload: %w", err)
	}

	if e.asJSON {
		out = os.Stderr // Standard output must contain only JSON.
	}
	fmt.Fprintf(out, "%s has %s.\n", e.uploadFile, upload.Summary)
	return nil
}

// printGradebook prints all grades as a table, or as JSON with -json.
func (e *gradeExporter) printGradebook(book grade.Gradebook, out screen.Screen) error {
	if e.asJSON {
		book.PrintUnmatched(os.Stderr)
		return grade.WriteJSON(out, book.Reports)
	}
	return printGradesChecked(out, book.Print)
}

// printGradesChecked calls printGrades, and returns an error if any of its writes failed.
func printGradesChecked(out screen.Screen, printGrades func(screen.Screen)) error {
	writer := &errWriter{Writer: out.Writer}
	out.Writer = writer
	printGrades(out)
	if writer.failed() {
		return errors.New("the grades could not be printed")
	}
	return nil
}
