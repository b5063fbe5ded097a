package runner

import (
	"os"
	"path/filepath"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/testbin"
)

// traceBytes is the size of a run's traces beyond which it keeps only those of new symptoms.
const traceBytes = 32 << 20

// traces says what a run has kept so far.
type traces struct {
	bytes    int64
	symptoms []Symptom
}

// boundTraces removes the trace of a failure if the run has enough like it.
func (r *run) boundTraces(job Job, res *testbin.Result) {
	if res.OK || res.Report == nil || filepath.Dir(res.Report.Trace) != job.Binary.Traces {
		return
	}
	info, err := os.Stat(res.Report.Trace)
	if err != nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	t := &r.traces
	s := FailureOf(*res).Symptom()
	if !slices.Contains(t.symptoms, s) {
		t.symptoms = append(t.symptoms, s)
	} else if t.bytes+info.Size() > traceBytes && os.Remove(res.Report.Trace) == nil {
		res.Report.Trace = ""
		res.Report.More = slices.DeleteFunc(res.Report.More,
			func(x contract.Field) bool { return x.Label == contract.TraceField })
		res.Failure = res.Report.In(nil)
		return
	}
	t.bytes += info.Size()
}
