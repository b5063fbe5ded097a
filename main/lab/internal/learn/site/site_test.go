package site

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/patch"
	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/play/catalog"
)

func builder(t *testing.T) Builder {
	tool, err := gotool.Find()
	require.NoError(t, err)
	root, err := filepath.Abs("../../../../..")
	require.NoError(t, err)
	return Builder{Tool: tool.InLibrary(root), Root: root, Scratch: t.TempDir()}
}

// TestChallenges runs the solution of every challenge. It must win, and only thanks to the mutant.
// To wait for longer than the solution takes must not win.
func TestChallenges(t *testing.T) {
	tier.Long(t, "it builds all labs with their mutants")
	require.Equal(t, patch.SelectorEnvVar, catalog.MutantEnvVar)
	b := builder(t)
	program, err := b.BuildNative(t.Context())
	require.NoError(t, err)
	for _, lab := range catalog.Labs {
		for _, s := range lab.Setups {
			if !s.IsChallenge() {
				continue
			}
			t.Run(lab.ID+"/"+s.ID, func(t *testing.T) {
				text, err := os.ReadFile(solutionPath(b.Root, lab, &s))
				require.NoError(t, err)
				open := play.Command{Cmd: "open", Case: string(text)}
				replies, err := RunCommands(t.Context(), program, &s, open)
				require.NoError(t, err)
				won := replies[0]
				require.Nil(t, won.Error)
				require.Equal(t, "won", string(won.Verdict.State), "%+v", won.Verdict)

				more := time.Duration(lab.Speed * float64(time.Minute)) // of watching
				survive(t, program, &s, play.Command{Cmd: "open", Lab: lab.ID, Setup: s.ID},
					won.Now+more)
				if s.Mutant == "" {
					return
				}
				open.DisableMutant = true
				story, last := survive(t, program, &catalog.Setup{}, open, more)
				require.Greater(t, last.Now, won.Now)
				for _, line := range story {
					require.NotEqual(t, "BROKEN", line.Who, line.Text)
				}
			})
		}
	}
}

// survive opens a run and lets time pass. No action may be refused, and no check may fail. It
// returns the story and the last frame.
func survive(t *testing.T, program string, s *catalog.Setup, open play.Command,
	d time.Duration) ([]trace.Told, *play.Frame) {
	t.Helper()
	replies, err := RunCommands(t.Context(), program, s, open,
		play.Command{Cmd: "run", Duration: d})
	require.NoError(t, err)
	for _, r := range replies {
		require.Nil(t, r.Error, "%v", r.Error)
		require.Equal(t, "ok", string(r.Verdict.State), "%+v", r.Verdict)
	}
	opened, last := replies[0].Frame, replies[1].Frame
	require.Len(t, opened.Actions, *opened.NumPerformed, "all actions have happened")
	require.Equal(t, opened.Now+d.Truncate(time.Microsecond), last.Now)
	return append(opened.Timeline, last.Timeline...), last
}

func TestWrite(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "my site")
	require.NoError(t, CheckDir(dir))
	const tour = "tours/raft.html"
	first := Files{ManifestPath: nil, "play/labs-1.wasm.gz": {1}, tour: {1}}
	require.NoError(t, first.Write(dir, tour, "tours/mr.html"))
	require.FileExists(t, filepath.Join(dir, tour))
	mine := filepath.Join(dir, "notes.txt")
	require.NoError(t, os.WriteFile(mine, nil, 0o644))
	require.NoError(t, CheckDir(dir))
	require.NoError(t, Files{ManifestPath: nil, "play/labs-2.wasm.gz": {2}}.Write(dir, tour))
	require.NoFileExists(t, filepath.Join(dir, tour))
	require.NoFileExists(t, filepath.Join(dir, "play/labs-1.wasm.gz"))
	require.FileExists(t, filepath.Join(dir, "play/labs-2.wasm.gz"))
	require.FileExists(t, mine)

	require.ErrorContains(t, CheckDir(mine), "not a directory")
	require.NoError(t, os.Remove(filepath.Join(dir, ManifestPath)))
	require.ErrorContains(t, CheckDir(dir), "did not write")
}

func TestServe(t *testing.T) {
	files := Files{"index.html": []byte("front"), PagePath: []byte("page")}
	for path, want := range map[string]int{"/": http.StatusOK, "/play/": http.StatusOK,
		"/play/index.html": http.StatusOK, "/play": http.StatusFound,
		"/play/other": http.StatusNotFound} {
		w := httptest.NewRecorder()
		files.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
		require.Equal(t, want, w.Code, path)
	}
}
