package mr

import (
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestStampShowsEveryChangeButGrowth(t *testing.T) {
	earlier := time.Now().Add(-time.Hour)
	put := func(name, text string, modified time.Time) error {
		return errors.Join(os.WriteFile(name, []byte(text), 0o644),
			os.Chtimes(name, modified, modified))
	}
	replace := func(text string) error {
		return errors.Join(put("next", text, earlier), os.Rename("next", "in"))
	}
	for name, c := range map[string]struct {
		change  func() error
		allowed bool
	}{
		"as it was":          {func() error { return nil }, true},
		"grown":              {func() error { return put("in", "old more", time.Now()) }, true},
		"edited":             {change: func() error { return put("in", "new", time.Now()) }},
		"truncated":          {change: func() error { return put("in", "o", earlier) }},
		"replaced":           {change: func() error { return replace("new") }},
		"replaced by longer": {change: func() error { return replace("old more") }},
		"longer in place":    {change: func() error { return put("in", "new more", time.Now()) }},
		"removed":            {change: func() error { return os.Remove("in") }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			require.NoError(t, put("in", "old", earlier))
			stamps := Stamp([]string{"in", "elsewhere"})
			require.NoError(t, c.change())
			require.NoError(t, stamps.check([]string{"elsewhere"}))
			if c.allowed {
				require.NoError(t, stamps.Check())
			} else {
				require.ErrorContains(t, stamps.Check(), "in has changed during the job")
			}
		})
	}
}

func TestStatKeepsTheOrderOfFilesAndNamesTheFirstMissingOne(t *testing.T) {
	t.Chdir(t.TempDir())
	var names []string
	var want []File
	for size := range 50 {
		name := fmt.Sprint("in", size)
		require.NoError(t, os.WriteFile(name, make([]byte, size), 0o644))
		names, want = append(names, name), append(want, File{name, int64(size)})
	}
	files, err := Stat(names)
	require.NoError(t, err)
	require.Equal(t, want, files)
	_, err = Stat(append(names, "first", "second"))
	require.ErrorContains(t, err, "first")
}
