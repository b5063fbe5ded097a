package apps

import (
	"fmt"
	"os"
	"path/filepath"
	"plugin"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
	"unicode"

	"github.com/stretchr/testify/require"

	"6.824/mr"
)

func functions(t *testing.T, name string) (func(file, contents string) []mr.KeyValue,
	func(key string, values []string) string) {
	app, err := Lookup(name)
	require.NoError(t, err)
	require.Equal(t, name, app.Name)
	return app.Functions()
}

func TestUnknownAppsAreErrors(t *testing.T) {
	_, err := Lookup("wx")
	require.ErrorContains(t, err, `unknown app "wx"; known are crash, early_exit, `)
	_, err = Lookup(filepath.Join(t.TempDir(), "wc.so"))
	require.ErrorContains(t, err, "can't load the plugin")
}

func TestPluginMustExportBothFunctions(t *testing.T) {
	mapf, reducef := functions(t, "wc")
	for want, symbols := range map[string]map[string]plugin.Symbol{
		"<nil>":                  {"Map": mapf, "Reduce": reducef},
		"does not export Map":    {"Reduce": reducef},
		"does not export Reduce": {"Map": mapf},
		"is a int, not a func":   {"Map": mapf, "Reduce": 1},
	} {
		app, err := appOf(func(name string) (plugin.Symbol, error) {
			if symbols[name] == nil {
				return nil, os.ErrNotExist
			}
			return symbols[name], nil
		}, "dir/count.so")
		require.Contains(t, fmt.Sprint(err), want)
		if err == nil {
			require.Equal(t, "count", app.Name)
			_, reduce := app.Functions()
			require.Equal(t, "3", reduce("word", []string{"1", "2"}))
		}
	}
}

func TestWordsAreThoseOfTheCourse(t *testing.T) {
	characters := []string{"é", "世", "—", "\xc3"}
	for c := range 256 {
		characters = append(characters, string([]byte{byte(c)}))
	}
	for _, c := range characters {
		for _, text := range []string{c, c + "a", "ab" + c, "a" + c + c + "bc d"} {
			want := strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) })
			got := slices.Collect(words(text))
			require.True(t, slices.Equal(want, got), "%q has the words %q", text, got)
			for range words(text) {
				break // the loop panics if it is called again
			}
		}
	}
}

func TestCountsAreAddedUp(t *testing.T) {
	_, reduce := functions(t, "wc")
	require.Equal(t, "22", reduce("word", []string{"1", " 20\r", "1"}))
	require.Panics(t, func() { reduce("word", []string{"many"}) })
}

func TestOnlyAmbiguousNamesAreQuoted(t *testing.T) {
	for name, want := range map[string]string{`a "b"`: `a "b"`, "a,b": `"a,b"`, `"a`: `"\"a"`} {
		require.Equal(t, want, listed(name))
	}
}

func TestFactsAboutAFileComeAfterAFault(t *testing.T) {
	faults := 0
	mapf, reducef := fileFacts(func() { faults++ }).Functions()
	require.Equal(t, "[{a in} {b 2} {c 4} {d xyzzy}]", fmt.Sprint(mapf("in", "text")))
	require.Equal(t, "x y", reducef("a", []string{"y", "x"}))
	require.Equal(t, 2, faults)
}

func TestTimingAppsCountLiveProcesses(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("every process counts as alive")
	}
	t.Chdir(t.TempDir())
	for scale, want := range map[string]time.Duration{"": 1200, "0.5": 600} {
		t.Setenv("MR_TIMESCALE", scale)
		synctest.Test(t, func(t *testing.T) {
			const dead = 1 << 30 // higher than any process ID
			others := []string{fmt.Sprint("mr-worker-reduce-", dead), "mr-worker-reduce-x",
				fmt.Sprint("mr-worker-reduce-late-", os.Getpid())}
			time.AfterFunc(50*time.Millisecond, func() {
				for _, name := range others {
					os.WriteFile(name, nil, 0o644)
				}
			})
			begun := time.Now()
			_, reduce := functions(t, "rtiming")
			require.Equal(t, "2", reduce("a", nil))
			require.Equal(t, want*time.Millisecond, time.Since(begun))
			left, err := filepath.Glob("mr-worker-*")
			require.NoError(t, err)
			require.Equal(t, slices.Sorted(slices.Values(others)), left)
		})
	}
}
