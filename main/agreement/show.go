package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/view"
	"6.824/main/agreement/internal/protocol"
	"6.824/main/agreement/internal/report"
	"6.824/main/agreement/internal/trial"
	"6.824/main/internal/atomicfile"
	"6.824/main/internal/command"
	"6.824/main/internal/screen"
)

// show runs a protocol with one fault too many, says what happens, and writes a page with the run.
func show(t *testing.T, o options, stdout, stderr screen.Screen) int {
	c := o.protocols[0]
	n := o.sizesOf(c)[0]
	what, page, err := breakdown(t, c, n, o.breaks)
	if err == nil {
		fmt.Fprintf(stdout, "%s, %d replicas: %s\n", c.Name, n, what)
		if o.page != "" {
			err = atomicfile.Save(o.page, page)
		}
	}
	return command.Report(stderr, "agreement", err)
}

// breakdown runs a protocol with one fault too many. It returns what happens, and the run as a
// page like that of "lab view".
func breakdown(t *testing.T, c protocol.Protocol, n int, kind string) (what string, page []byte,
	err error) {
	dir, err := os.MkdirTemp("", "agreement")
	if err != nil {
		return "", nil, err
	}
	defer os.RemoveAll(dir)
	file := filepath.Join(dir, "run.jsonl")
	if what, err = trial.Break(t, c, n, kind, file); err != nil {
		return "", nil, err
	}
	run, err := trace.Read(file)
	if err != nil {
		return "", nil, err
	}
	var b bytes.Buffer
	err = view.Formats[0].Write(&b, run, 0)
	return what, b.Bytes(), err
}

// mostShown is the largest number of replicas with which a run is quick, and still worth a look.
const mostShown = 10

// breakdowns returns, for each protocol and kind of faults, the run that one fault too many breaks
// with the fewest replicas that were measured.
func breakdowns(t *testing.T, o options, results []trial.Result) (runs []report.Run, err error) {
	for _, c := range o.protocols {
		for _, kind := range trial.Kinds {
			i := slices.IndexFunc(results, func(r trial.Result) bool {
				return r.Protocol == c.Name && r.Breaks(kind)
			})
			if i < 0 || results[i].N > mostShown {
				continue
			}
			_, page, err := breakdown(t, c, results[i].N, kind)
			if err != nil {
				return runs, err
			}
			runs = append(runs, report.Run{Protocol: c.Name, N: results[i].N, Kind: kind,
				Page: page})
		}
	}
	return runs, nil
}
