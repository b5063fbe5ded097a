package cli

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"strings"

	"6.824/main/internal/outfile"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/sweep"
)

// defineMerge defines "lab merge". It combines the result files written with -result by the shards
// of a "lab run" or "lab grade".
func defineMerge(flags *flag.FlagSet) action {
	exporter := &gradeExporter{}
	exporter.define(flags)

	return func(_ context.Context, args []string, out screen.Screen) error {
		if len(args) == 0 {
			return missingArgError("result files or their directory")
		}
		paths, err := sweep.FindFiles(args)
		if err != nil {
			return fmt.Errorf("merge: %w", err)
		}

		// A file is stale if a later job should have replaced it, but failed. Stale results are
		// still printed, but the command fails.
		staleErr := sweep.CheckCurrent(paths)

		if grade.IsResultFile(paths[0]) {
			mergeErr := mergeGrades(paths, exporter, out)
			if err := errors.Join(mergeErr, staleErr); err != nil {
				return fmt.Errorf("merge: %w", err)
			}
			return nil
		}
		if exporter.hasGradeOnlyFlag() {
			return errors.New("merge: -csv, -junit and -html need result files of lab grade, " +
				"as does a roster")
		}
		return mergeRuns(paths, staleErr, exporter.asJSON, out)
	}
}

// mergeGrades prints and exports the grades in the result files of "lab grade". It returns an
// error if some submissions have not been graded yet.
func mergeGrades(paths []string, exporter *gradeExporter, out screen.Screen) error {
	var inputs []outfile.Input
	for _, path := range paths {
		inputs = append(inputs, outfile.Input{Path: path, Description: "a result file"})
	}
	if err := exporter.prepare(inputs); err != nil {
		return err
	}

	var shards []*grade.ClassResults
	for _, path := range paths {
		grades, err := grade.Read(path)
		if err != nil {
			return err
		}
		shards = append(shards, grades)
	}
	book, err := grade.Merge(shards)
	if err != nil {
		return err
	}

	exporter.matchStudents(&book)
	printErr := exporter.printGradebook(book, out)
	writeErr := exporter.writeFiles(book, out)
	if err := errors.Join(printErr, writeErr); err != nil {
		return err
	}

	var ungraded []string
	for _, submission := range book.Missing {
		ungraded = append(ungraded, submission.Name)
	}
	if len(ungraded) > 0 {
		return errors.New("not graded yet: " + strings.Join(ungraded, ", "))
	}
	return nil
}
