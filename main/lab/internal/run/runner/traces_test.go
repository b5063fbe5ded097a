package runner

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/testbin"
)

func TestARunKeepsOnlyTheTracesOfNewSymptomsBeyondItsBound(t *testing.T) {
	r, job := new(scheduler), Job{Binary: testbin.Binary{TraceDir: t.TempDir()}}
	var kept []bool
	for i, check := range []string{"a", "a", "a", "b"} {
		path := filepath.Join(job.Binary.TraceDir, fmt.Sprint(i))
		require.NoError(t, os.WriteFile(path, nil, 0o644))
		require.NoError(t, os.Truncate(path, maxTraceBytes/2))
		var res testbin.Result
		res.Check, res.Report = check, &contract.Report{Trace: path}
		res.Report.Add(contract.TraceField, contract.Verbatim(path))
		r.limitTraces(job, &res)
		_, err := os.Stat(path)
		require.Equal(t, err == nil, strings.Contains(res.Report.In(nil), path))
		kept = append(kept, err == nil)
	}
	require.Equal(t, []bool{true, true, false, true}, kept)
}
