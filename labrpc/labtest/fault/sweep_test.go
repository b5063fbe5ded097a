package fault

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPointsOfASweep(t *testing.T) {
	for text, want := range map[string]string{
		"drop=0%..50%":           "drop=0% drop=10% drop=20% drop=30% drop=40% drop=50%",
		"drop=1..2%":             "drop=1% drop=1.2% drop=1.4% drop=1.6% drop=1.8% drop=2%",
		"drop=30, 0.5%,pauses":   "pauses,drop=30% pauses,drop=0.5%",
		"delay=0..5s":            "drop=0% delay=1s delay=2s delay=3s delay=4s delay=5s",
		"crash=0s,1m30s,drop=1%": "drop=1% drop=1%,crash=1m30s",
		"skew:0.5,2=any@1s..4s":  "skew:0.5=any@1s..4s skew:2=any@1s..4s",
		"drop:0,5%=*.Vote":       "drop=0% drop:5%=*.Vote",
		"crash=kv/1/1s,2s":       "crash=kv/1/1s crash=kv/1/2s",
		"hold=a@1s,2s..9s":       "hold=a@1s..9s hold=a@2s..9s",
		"hold=a@1s..2s,3s":       "hold=a@1s..2s hold=a@1s..3s",
		"hold=a@tick..+1s,2s":    "hold=a@tick..+1s hold=a@tick..+2s",
		// These have no sweep.
		"hold=kv/1@1s..4s/2s":  "hold=kv/1@1s..4s/2s",
		"crash=1s,2.jsonl":     "crash=1s,file=2.jsonl",
		"file=runs/1..2/a.txt": "file=runs/1..2/a.txt",
	} {
		var added, again Added
		require.NoError(t, added.Set(text), text)
		points, err := added.Points()
		require.NoError(t, err)
		var got []string
		for _, point := range points {
			got = append(got, point.Added.String())
		}
		require.Equal(t, want, strings.Join(got, " "), text)
		require.NoError(t, again.Set(added.String()))
		require.Equal(t, added, again)
	}
}

func TestMistakesInSweeps(t *testing.T) {
	for text, want := range map[string]string{
		"drop=0%..150%":             "drop takes a share",
		"drop=0..50":                "drop takes a share",
		"drop=1s..5%":               "not of one kind",
		"drop=5%..5%":               "has a value twice",
		"drop=0%..50%,drop=1%":      "drop is given twice",
		"drop=1%,drop=0%,5%":        "drop is given twice",
		"drop=0%..5%,delay=1ms,2ms": "only one value",
		"drop:1%,2%=any/1s,2s":      "only one value",
		"crash=kv/0,1":              "one machine, or all that end in *",
		"drop=50%,for=0s..5s":       "for takes a time",
		"drop=0,10..50%":            "drop takes a share",
		"dorp=0%..5%":               "did you mean drop?",
		"drop=" + strings.Repeat("1,", 60) + "2%": "at most 50 values",
	} {
		require.ErrorContains(t, errors.Unwrap(new(Added).Set(text)), want, text)
	}
	path := filepath.Join(t.TempDir(), "faults.txt")
	require.NoError(t, os.WriteFile(path, []byte("drop=0%..50%"), 0o600))
	_, _, err := Added{File: path}.WithFile()
	require.ErrorContains(t, err, "goes into the flag")
}
