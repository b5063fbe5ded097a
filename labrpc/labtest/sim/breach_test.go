package sim

import (
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/stall"
)

func TestCheckBeyondTheCourseWaitsForTheVerdict(t *testing.T) {
	run := func(course, failsCourse bool) *Outcome {
		c := Config{Limit: time.Minute, Patience: time.Minute, Course: course}
		return Run(t, c, func(w *World) {
			w.Sleep(time.Second)
			w.ViolateBeyond("first", "", "text")
			w.ViolateBeyond("second", "", "text")
			w.Sleep(time.Second)
			w.Require(!failsCourse, "the course's", "", "text")
		})
	}
	o := run(false, true)
	require.Equal(t, "first", o.Violation.Check)
	require.Less(t, o.Ended, 2*time.Second)

	o = run(true, false)
	require.Equal(t, "first", o.Violation.Check)
	require.Less(t, o.Violation.At, 2*time.Second)
	require.EqualValues(t, 1, o.Counters[contract.BeyondCourse])

	o = run(true, true)
	require.Equal(t, "the course's", o.Violation.Check)
	require.Equal(t, "first", o.Violation.Earlier.Check)
	require.Zero(t, o.Counters[contract.BeyondCourse])
}

func TestBreachQuotesTheHandlerAndTheLastChanges(t *testing.T) {
	note := func(line int, name string, handler bool) *stall.Note {
		return &stall.Note{Func: "f", Handler: handler,
			Place: stall.Place{What: name, File: "a.go", Line: line, Code: name}}
	}
	c := Config{Limit: time.Minute, Patience: time.Minute, Shown: func(Event) {}}
	o := Run(t, c, func(w *World) {
		m := w.AddMachine("a", func(*Process) func() { return nil })
		m.Start()
		notes := m.Process().owner.Load().Notes
		notes.Pass(note(1, "log", false))
		notes.Pass(note(2, "term", false))
		w.Sleep(time.Second)
		for _, n := range []*stall.Note{note(3, "Vote", true), note(4, "log", false),
			note(5, "other", false), note(6, "log", false), note(7, "Append", true)} {
			notes.Pass(n)
		}
		w.Breach(Breach{Check: "rule", Server: "a", Method: "Raft.Vote",
			Fields: []*regexp.Regexp{regexp.MustCompile("log"), regexp.MustCompile("term")}})
	})
	require.Regexp(t, `^a.go:3  Vote\na.go:2  term  // in f, at 0\S+\n`+
		`a.go:4  log  // in f\na.go:6  log  // in f$`, o.Violation.Code)
}
