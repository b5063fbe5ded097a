package runner

import (
	"os"
	"path/filepath"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/testbin"
)

// maxTraceBytes is the disk space that the trace files of a run's failures may take. Beyond it,
// only the first trace of each new [Symptom] is kept.
const maxTraceBytes = 32 << 20

// traceUsage describes the trace files that a run has kept so far.
type traceUsage struct {
	bytes    int64     // total size
	symptoms []Symptom // symptoms that have at least one trace
}

// keepPage reports the page that a seed has written to [Options.PageDir]. The investigation of a
// failure replaces and deletes the files that its result names, so a failed result gets a copy of
// its trace in the job's trace directory, and no page.
func (s *scheduler) keepPage(job Job, result *testbin.Result) {
	if s.options.PageDir == "" || result.Page == "" {
		return
	}
	s.mu.Lock()
	s.options.OnPage(result.Page)
	s.mu.Unlock()

	result.Page = ""
	if result.OK || result.Report == nil {
		return
	}
	original := result.Report.Trace
	result.Report.Trace = filepath.Join(job.Binary.TraceDir, filepath.Base(original))
	if err := copyFile(original, result.Report.Trace); err != nil {
		result.Report.Trace = "" // The investigation records the trace again.
	}
}

// copyFile copies a file, and creates the directory of the copy if necessary.
func copyFile(from, to string) error {
	contents, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
		return err
	}
	return os.WriteFile(to, contents, 0o644)
}

// limitTraces adds the trace file of a failed seed to s.traces. It deletes the file instead if the
// total would exceed [maxTraceBytes] and the same symptom already has a trace. It ignores files
// outside the job's trace directory.
func (s *scheduler) limitTraces(job Job, result *testbin.Result) {
	if result.OK || result.Report == nil {
		return
	}
	path := result.Report.Trace
	if filepath.Dir(path) != job.Binary.TraceDir {
		return
	}
	info, err := os.Stat(path)
	if err != nil {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	symptom := FailureOf(*result).Symptom()
	if !slices.Contains(s.traces.symptoms, symptom) {
		s.traces.symptoms = append(s.traces.symptoms, symptom)
	} else if s.traces.bytes+info.Size() > maxTraceBytes {
		if err := deleteTrace(result); err == nil {
			return
		}
	}
	s.traces.bytes += info.Size()
}

// deleteTrace deletes the trace file of result, and removes all mention of it from the report.
func deleteTrace(result *testbin.Result) error {
	report := result.Report
	if err := os.Remove(report.Trace); err != nil {
		return err
	}
	report.Trace = ""
	report.More = slices.DeleteFunc(report.More, func(field contract.Field) bool {
		return field.Label == contract.TraceField
	})
	result.Failure = report.In(nil)
	return nil
}
