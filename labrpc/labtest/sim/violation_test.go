package sim

import (
	"bytes"
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestRequireEndsTheScenario(t *testing.T) {
	reached := 0
	o, _ := runOnce(t, func(w *World) {
		w.Require(true, "first", "", "it holds")
		reached++
		w.Require(false, "second", "§1", "%d is odd", 3)
		reached++
	})
	require.Equal(t, 1, reached)
	require.EqualError(t, o.Violation, "second: 3 is odd")
	require.Equal(t, "§1", o.Violation.Paper)
}

// A sleep of no time can mean two things, and a reader can't tell which. Each has a name.
func TestNoSourceFileSleepsForNoTime(t *testing.T) {
	zeroSleep := regexp.MustCompile(`(\w*)\.Sleep\(0\)`)
	tree := os.DirFS("../../..")
	require.NoError(t, fs.WalkDir(tree, ".", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && path != "." && (d.Name() == "testdata" || d.Name()[0] == '.'):
			return fs.SkipDir
		case !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		source, err := fs.ReadFile(tree, path)
		if !bytes.Contains(source, []byte("Sleep(0)")) { // much faster than the expression
			return err
		}
		for _, call := range zeroSleep.FindAllSubmatch(source, -1) {
			if string(call[1]) != "time" {
				t.Errorf("%s has %s: use Abort or Require to end a scenario, or Yield to wait "+
					"for the events of this instant", path, call[0])
			}
		}
		return nil
	}))
}

func TestTimesAreRoundedUnlessTheyWouldBeEqual(t *testing.T) {
	for took, want := range map[time.Duration]string{23219976382: "23.2s", 1234567: "1.23ms",
		time.Second + time.Microsecond: "1.000001s", time.Hour + 1400*time.Millisecond: "1h0m1s"} {
		o, _ := runOnce(t, func(w *World) { w.Violate("c", "", "%v, not %v", took, time.Second) })
		require.Equal(t, want+", not 1s", o.Violation.Failure.What.String())
	}
}
