//go:build !race

// The tours' runs are those of other programs, which have no race detector. Building them takes a
// large part of the time that all tests take.

package cli

import (
	"bytes"
	"flag"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/learn/frontpage"
	"6.824/main/lab/internal/learn/site"
	"6.824/main/lab/internal/learn/tour"
	"6.824/main/lab/internal/workspace"
)

var update = flag.Bool("update", false,
	"record today's runs: in the tours, or in testdata/explained")

// TestTours runs the recipes of all tours. Each must end as its text says, and its story must be
// the one in the text.
func TestTours(t *testing.T) {
	root, err := home.Find(t.Context())
	require.NoError(t, err)
	ws, err := workspace.New(t.Context(), root, screen.Plain(io.Discard))
	require.NoError(t, err)
	defer ws.Close()
	labs, err := listLabsWithTours(t.Context(), ws)
	require.NoError(t, err)
	for _, lab := range labs {
		t.Run(lab.Name, func(t *testing.T) {
			if lab.Name != "kvsrv" && !*update {
				tier.Long(t, "it builds a lab, and six mutants of it")
			}
			read, err := readTour(root, lab)
			require.NoError(t, err)
			require.NoError(t, recordTour(t.Context(), ws, lab, read, new(site.Progress)))
			file := filepath.Join(lab.Dir, tour.File)
			if *update {
				require.NoError(t, os.WriteFile(file, read.Markdown(), 0o644))
				return
			}
			require.Equal(t, readFile(t, file), string(read.Markdown()),
				"if the change is intended, run make tours")
			exercises := 0
			for _, r := range read.Runs {
				if r.Mutant != "" {
					exercises++
				}
			}
			if lab.Name == "agreement" {
				require.Equal(t, 3, exercises, "exercises")
			} else {
				require.Equal(t, 6, exercises, "exercises")
			}
			page, err := read.Page()
			require.NoError(t, err)
			for _, attribute := range []string{"href", "src"} {
				for _, quote := range []string{"", `"`, "'"} {
					link := attribute + "=" + quote + "http"
					require.False(t, bytes.Contains(page, []byte(link)),
						"an outside link: %s", link)
				}
			}
			for _, r := range read.Runs {
				r.Recipe = bytes.Replace(r.Recipe, []byte("# mutant "), []byte("# without "), 1)
				r.Mutant = ""
			}
			require.NoError(t, recordTour(t.Context(), ws, lab, read, new(site.Progress)),
				"an exercise must fail only because of its bug")
		})
	}
	require.Equal(t, 12, len(labs), "labs with a tour")
	for path, name := range frontpage.SimulationPages() {
		if path != frontpage.TablePath {
			require.Contains(t, suiteNames(labs), name, "the front page links to it")
		}
	}
}
