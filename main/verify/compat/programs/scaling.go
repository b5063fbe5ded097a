package main

import (
	"fmt"
	"strings"
	"time"

	"6.824/mr"
	files "6.824/mr/store"
)

// This file runs the same MapReduce job with few workers and with many.

// A sharedStore gives each open file its own bandwidth, as a network file system does.
type sharedStore struct{ files.Store }

// byteTime stands for 100 MB/s and a hundred times the data.
const byteTime = time.Microsecond

func (s sharedStore) Open(name string) (files.Source, error) {
	source, err := s.Store.Open(name)
	if err != nil {
		return nil, err
	}
	return slowSource{source}, nil
}

func (s sharedStore) Create(name string) (files.Sink, error) {
	sink, err := s.Store.Create(name)
	if err != nil {
		return nil, err
	}
	return slowSink{sink}, nil
}

type slowSource struct{ files.Source }

func (s slowSource) ReadAt(b []byte, offset int64) (int, error) {
	n, err := s.Source.ReadAt(b, offset)
	time.Sleep(time.Duration(n) * byteTime)
	return n, err
}

type slowSink struct{ files.Sink }

func (s slowSink) Write(b []byte) (int, error) {
	time.Sleep(time.Duration(len(b)) * byteTime)
	return s.Sink.Write(b)
}

// sortLines runs a job whose output is as large as its intermediate data. The load's clients are
// its workers. Each round is a map task that emits the load's size, and a reduce task.
func sortLines(w *world) error {
	line := strings.Repeat("v", kiB)
	app := mr.Course("sort",
		func(input, _ string) (pairs []mr.KeyValue) {
			for i := range w.size / len(line) {
				pairs = append(pairs, mr.KeyValue{Key: fmt.Sprint(input, "-", i), Value: line})
			}
			return pairs
		},
		func(_ string, values []string) string { return values[0] })
	inputs, err := writeInputs(w.rounds, "")
	if err != nil {
		return err
	}
	dir, err := files.NewDir(".")
	if err != nil {
		return err
	}
	job := mr.Config{Files: inputs, Reduces: w.rounds, Store: sharedStore{dir}, ID: "job"}
	return runJob(w, job, app)
}
