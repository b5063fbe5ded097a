package labtest

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/view"
)

// This file names and writes the files that a run leaves behind: its trace (the log of its
// events), a web page that shows the trace, and its schedule of faults.

// traceDir returns the directory for the traces of failures, or [os.DevNull] if none are wanted.
func traceDir() string {
	if *flags.traceDir != "" {
		return *flags.traceDir
	}
	if dir := os.Getenv("LAB_TRACES"); dir != "" { // The lab command sets this for each package.
		return dir
	}
	return processTraceDir()
}

// processTraceDir returns the default directory for this process's traces.
var processTraceDir = sync.OnceValue(trace.NewDir)

// tracePath returns the path of a run's trace, such as dir/raft-TestBackup2B-seed7.jsonl. If
// a page of other faults has that name, it is extended, as in -seed7-drop-30-1f3a9c.jsonl.
func tracePath(dir string, suite, test, scenario string, seed int64) string {
	base := filepath.Join(dir, fmt.Sprintf("%s-seed%d", runName(suite, test, scenario), seed))
	setting := faultSetting()
	extended := base + "-" + settingInName(setting)
	if fileExists(extended+".jsonl") || belongsToOtherPage(base, setting) {
		return extended + ".jsonl"
	}
	return base + ".jsonl"
}

// faultSetting identifies the faults that the user has chosen, or is "" if there are none. A file
// of faults is identified by its contents, since the user may edit it between two runs.
func faultSetting() string {
	var setting strings.Builder
	setting.WriteString(addedFaults.String())
	for _, file := range []string{*flags.faults, addedFaults.File} {
		if file != "" {
			contents, _ := os.ReadFile(file) // An error has ended the test before its runs.
			fmt.Fprintf(&setting, " file %.4x", sha256.Sum256(contents))
		}
	}
	return strings.TrimSpace(setting.String())
}

// settingInName returns a part of a file name that stands for a setting. It ends in a hash, since
// different settings may have the same letters and digits.
func settingInName(setting string) string {
	words := slug(cmp.Or(setting, "no faults"))
	return fmt.Sprintf("%.40s-%.3x", words, sha256.Sum256([]byte(setting)))
}

// belongsToOtherPage reports whether the path base, which lacks its extension, is that of a page
// that may show another setting. The header of the page's trace says which setting that is.
func belongsToOtherPage(base, setting string) bool {
	hasPage := fileExists(base + ".html")
	file, err := os.Open(base + ".jsonl")
	if err != nil {
		return hasPage
	}
	defer file.Close()
	var header trace.Header
	if err := json.NewDecoder(file).Decode(&header); err != nil {
		return hasPage
	}
	// With -lab.page, the trace may be that of a concurrent run, whose page is still to come.
	return header.Setting != setting && (hasPage || *flags.pageDir != "")
}

// fileExists reports whether there is a file at path.
func fileExists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// tracePath returns the path of the runner's trace in dir.
func (r *runner) tracePath(dir string) string {
	return tracePath(dir, r.suite.Name, r.t.Name(), r.scenario.Name, r.seed)
}

// runName returns the prefix of a scenario's file names, such as "raft-TestBackup2B". For a
// subtest it includes the parent's name, because several tests of a package may run the same
// suite.
func runName(suite, test, scenario string) string {
	if parent, isSubtest := strings.CutSuffix(test, "/"+scenario); isSubtest {
		scenario = parent + "-" + scenario
	}
	const invalidOnWindows = `/\:*?"<>|`
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(invalidOnWindows, r) {
			return '_'
		}
		return r
	}, suite+"-"+displayName(scenario))
}

// noPagePrefix begins the text that a report shows in place of the path of a missing page.
const noPagePrefix = "none: "

// renderPage writes a web page beside a trace. It returns the page's path, for display in a
// failure report. If the page can't be written, it returns noPagePrefix followed by the error.
func renderPage(tracePath string) string {
	pagePath := strings.TrimSuffix(tracePath, ".jsonl") + ".html"
	var writeErr error
	panicErr := catchPanic(func() { writeErr = writePage(pagePath, tracePath) })
	if err := errors.Join(writeErr, panicErr); err != nil {
		return noPagePrefix + err.Error()
	}
	return pagePath
}

// writePage converts the trace at tracePath to a web page at pagePath.
func writePage(pagePath, tracePath string) error {
	recorded, err := trace.Read(tracePath)
	if err != nil {
		return err
	}
	maxEvents := view.MostEvents
	if *flags.pageDir != "" {
		// A user of -lab.page wants to see the whole run, not only the events before a failure.
		const wholeRunFactor = 5
		maxEvents *= wholeRunFactor
	}

	file, err := os.Create(pagePath)
	if err != nil {
		return err
	}
	isHTML := func(format view.Format) bool { return format.Name == "html" }
	htmlFormat := view.Formats[slices.IndexFunc(view.Formats, isHTML)]
	writeErr := htmlFormat.Write(file, recorded, maxEvents)
	return errors.Join(writeErr, file.Close())
}

// saveSchedule writes the run's faults beside its trace, in the format that -lab.faults reads. It
// returns the path, or "" if there were no faults or writing failed.
func (res *result) saveSchedule(tracePath string) string {
	if len(res.outcome.Injected) == 0 {
		return ""
	}
	path := strings.TrimSuffix(tracePath, ".jsonl") + ".faults.jsonl"
	if isSameFile(path, *flags.faults) {
		return path // Don't overwrite this run's input, which the user may have edited.
	}

	file, err := os.Create(path)
	if err != nil {
		return ""
	}
	_, writeErr := res.outcome.Injected.WriteTo(file)
	closeErr := file.Close()
	if writeErr != nil || closeErr != nil {
		return ""
	}
	return path
}

// isSameFile reports whether two paths lead to the same existing file.
func isSameFile(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}
