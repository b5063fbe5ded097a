package labtest

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

func TestGivenScheduleIsNotOverwritten(t *testing.T) {
	dir := t.TempDir()
	given := filepath.Join(dir, "run.faults.jsonl")
	require.NoError(t, os.WriteFile(given, []byte("# edited\n"), 0o644))
	defer func(before string) { *flags.faults = before }(*flags.faults)
	*flags.faults = dir + "/./run.faults.jsonl"
	res := result{outcome: &sim.Outcome{Injected: make(fault.Schedule, 1)}}
	path := res.saveSchedule(filepath.Join(dir, "run.jsonl"))
	text, err := os.ReadFile(given)
	require.NoError(t, err)
	require.Equal(t, "# edited\n", string(text))
	require.Equal(t, given, path)
}
