package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"

	"6.824/mr"
	files "6.824/mr/store"
)

// wordCount is the course's application.
var wordCount = mr.Course("wc",
	func(_, contents string) (pairs []mr.KeyValue) {
		for word := range strings.FieldsSeq(contents) {
			pairs = append(pairs, mr.KeyValue{Key: word, Value: "1"})
		}
		return pairs
	},
	func(_ string, values []string) string { return strconv.Itoa(len(values)) })

// countWords runs a job in the current directory. The load's clients are its workers, and each
// operation is an input file.
func countWords(w *world) error {
	const line = "fifteen-letters\n"
	wordsPerFile := w.size / len(line)
	inputs, err := writeInputs(w.operations(), strings.Repeat(line, wordsPerFile))
	if err != nil {
		return err
	}
	dir, err := files.NewDir(".")
	if err != nil {
		return err
	}
	err = runJob(w, mr.Config{Files: inputs, Reduces: 1, Store: dir, ID: "job"}, wordCount)
	if err != nil {
		return err
	}
	output, err := os.ReadFile(mr.OutputFile(0))
	if err != nil {
		return err
	}
	want := fmt.Sprintln(strings.TrimSpace(line), wordsPerFile*len(inputs))
	if string(output) != want {
		return fmt.Errorf("the output is %q instead of %q", output, want)
	}
	return nil
}

// writeInputs writes n files with the same text into the current directory.
func writeInputs(n int, text string) (names []string, err error) {
	for i := range n {
		name := fmt.Sprint("input", i)
		if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	return names, nil
}

// runJob runs a job with the load's clients as its workers.
func runJob(w *world, job mr.Config, app mr.App) error {
	coordinator, err := mr.NewCoordinator(job)
	if err != nil {
		return err
	}
	w.serve("coordinator", coordinator)
	err = w.eachClient(func(name string) error {
		return mr.RunWorker(context.Background(), mr.WorkerConfig{Name: name, App: app,
			Coordinator: w.net.Dial(name, "coordinator"), Store: job.Store})
	})
	return errors.Join(err, coordinator.Err())
}
