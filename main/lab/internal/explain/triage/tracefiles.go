package triage

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/view"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/atomicfile"
	"6.824/main/lab/internal/run/testbin"
)

// ReadTraceIn reads the trace in dir, which must contain exactly one trace file.
func ReadTraceIn(dir string) (*trace.Trace, error) {
	path, err := testbin.FindTrace(dir)
	if err != nil {
		return nil, err
	}
	return trace.Read(path)
}

// SaveViewerPage converts the only trace in traceDir to an HTML page, and saves the page at path.
// The page shows the run's events, without a failure report.
func SaveViewerPage(path, traceDir string, lang words.Language) error {
	run, err := ReadTraceIn(traceDir)
	if err != nil {
		return err
	}
	return atomicfile.Replace(path, func(w io.Writer) error {
		return writeViewerPage(w, run, lang, 0)
	})
}

// writeViewerPage writes an HTML page with the last maxEvents events of a run. If maxEvents is 0,
// a default limit applies.
func writeViewerPage(w io.Writer, run *trace.Trace, lang words.Language, maxEvents int) error {
	htmlFormat := view.Formats[0] // documented to be the web page
	return htmlFormat.In(lang).Write(w, run, maxEvents)
}

// SaveLog extracts the log output of the code under test from a trace, and saves it at path. It
// returns a line for the report, with either the path or the error. If nothing was logged, it
// writes no file and returns the zero Message.
func SaveLog(run *trace.Trace, path string) contract.Message {
	log := extractLog(run)
	if len(log) == 0 {
		return contract.Message{}
	}

	mkdirErr := os.MkdirAll(filepath.Dir(path), 0o755)
	saveErr := atomicfile.Save(path, log)
	if err := errors.Join(mkdirErr, saveErr); err != nil {
		return contract.Verbatim(err.Error())
	}
	return contract.Say("%s  (your log lines)", path)
}

// extractLog returns the lines that the code under test printed, each preceded by its virtual time
// and its node.
func extractLog(run *trace.Trace) []byte {
	var log []byte
	for _, event := range run.Events {
		isLogLine := event.Inside() && event.Text == trace.Printed
		if !isLogLine {
			continue
		}
		var line string
		if err := json.Unmarshal(event.State, &line); err != nil {
			continue
		}
		log = fmt.Appendf(log, "%12s  %-9s %s\n", event.Stamp(), event.Node, line)
	}
	return log
}
