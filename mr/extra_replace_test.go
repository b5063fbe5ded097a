package mr

import (
	"context"
	"errors"
	"iter"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/mr/store"
	"6.824/mr/tasks"
)

// earlierOutput is the output of a job with more reduce tasks than a site's.
var earlierOutput = map[string]string{
	"mr-out-0": "u 1\n", "mr-out-1": "v 1\n", "mr-out-2": "", "mr-out-3": "w 1\n"}

// usedSite returns a site whose folder has earlierOutput.
func usedSite(t *testing.T) *site {
	s := newSite(t, "a b c d e f g")
	s.writeEarlierOutput()
	return s
}

func (s *site) writeEarlierOutput() {
	for name, text := range earlierOutput {
		require.NoError(s.t, os.WriteFile(s.dir.Path(name), []byte(text), 0o644))
	}
}

// contents returns the files whose names begin with prefix.
func (s *site) contents(prefix string) map[string]string {
	names, err := s.dir.List(prefix)
	require.NoError(s.t, err)
	all := map[string]string{}
	for _, name := range names {
		b, err := store.ReadFile(s.dir, name)
		require.NoError(s.t, err)
		all[name] = string(b)
	}
	return all
}

// requireReplaced closes a job, which must have left its output and nothing else.
func (s *site) requireReplaced(c *Coordinator) {
	require.NoError(s.t, errors.Join(c.Err(), c.Close()))
	s.checkOutput(counting)
	require.Len(s.t, s.contents("mr-"), s.cfg.Reduces)
}

// killBeforeLastReduce runs a job until one reduce task is left, and kills its coordinator.
func (s *site) killBeforeLastReduce() *Coordinator {
	c, server := s.serve()
	ctx, cancel := context.WithCancel(s.t.Context())
	defer cancel()
	app := counting
	app.Reduce = func(t *Task, key string, values iter.Seq[string]) string {
		if c.Stats().Done[tasks.Reduce] == s.cfg.Reduces-1 {
			c.Kill()
			cancel()
		}
		return counting.Reduce(t, key, values)
	}
	require.ErrorIs(s.t, s.work(ctx, app), context.Canceled)
	server.Close()
	return c
}

func TestEarlierOutputStaysUntilTheNewIsWhole(t *testing.T) {
	s := usedSite(t)
	c := s.killBeforeLastReduce()
	require.Equal(t, earlierOutput, s.contents("mr-out-"), "after a crash")
	require.NoError(t, c.Close())
	require.Equal(t, earlierOutput, s.contents("mr-"), "after Close")

	s.cfg.Journal = s.journal()
	s.killBeforeLastReduce()
	c, _ = s.serve()
	require.Equal(t, 2, c.Stats().Done[tasks.Reduce])
	require.Equal(t, earlierOutput, s.contents("mr-out-"), "after resuming")
	require.NoError(t, s.work(t.Context(), counting))
	s.requireReplaced(c)
}

// Work files are how the next job of a chain knows that the output may be partial.
func TestPartialOutputKeepsAWorkFileUntilAJobSucceeds(t *testing.T) {
	s := newSite(t, "a b c d e f g")
	s.killBeforeLastReduce()
	partial := s.contents("mr-out-")
	require.NotEmpty(t, partial)

	s.cfg.ID = "second"
	require.NoError(t, s.killBeforeLastReduce().Close())
	require.Equal(t, partial, s.contents("mr-out-"))
	require.Len(t, s.contents("mr-"), len(partial)+1)

	s.cfg.ID = "third"
	c, _ := s.run(counting)
	s.requireReplaced(c)
}

func TestResumedJobKeepsTheOutputOfAJobInBetween(t *testing.T) {
	s := newSite(t, "a b c d e f g")
	s.cfg.Journal = s.journal()
	s.killBeforeLastReduce()
	s.writeEarlierOutput()
	c, _ := s.serve()
	require.Equal(t, earlierOutput, s.contents("mr-out-"))
	require.NoError(t, s.work(t.Context(), counting))
	s.requireReplaced(c)
}

// hooked is a folder that asks before each rename.
type hooked struct {
	*store.Dir
	before func(from, to string) error
}

func (h hooked) Rename(from, to string) error {
	if err := h.before(from, to); err != nil {
		return err
	}
	return h.Dir.Rename(from, to)
}

func TestEarlierOutputSurvivesAFailedReplacement(t *testing.T) {
	for name, refused := range map[string]func(from, to string) bool{
		"an earlier file can't be moved": func(from, _ string) bool { return from == "mr-out-2" },
		"a new file can't be moved": func(from, to string) bool {
			return to == "mr-out-1" && temporaryName.MatchString(from)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := usedSite(t)
			s.cfg.Tasks.Patience = time.Millisecond
			s.cfg.Store = hooked{s.dir, func(from, to string) error {
				if refused(from, to) {
					return os.ErrPermission
				}
				return nil
			}}
			c, _ := s.run(counting)
			require.ErrorContains(t, c.Err(), "permission denied")
			require.NoError(t, c.Close())
			require.Equal(t, earlierOutput, s.contents("mr-"))
		})
	}
}

// The folder is copied before each rename, as a crash would leave it. Each copy must have all the
// earlier output, no mix of the two jobs, and a job that can be resumed.
func TestCrashWhileReplacing(t *testing.T) {
	s := usedSite(t)
	s.cfg.Journal = s.journal()
	var crashes []map[string]string
	s.cfg.Store = hooked{s.dir, func(_, _ string) error {
		files := s.contents("mr-")
		files["journal"] = s.contents("journal")["journal"]
		crashes = append(crashes, files)
		return nil
	}}
	c, _ := s.serve()
	require.NoError(t, s.work(t.Context(), counting))
	s.requireReplaced(c)
	require.Greater(t, len(crashes), len(earlierOutput)+s.cfg.Reduces)

	for _, files := range crashes {
		after := newSite(t)
		for name, text := range files {
			require.NoError(t, os.WriteFile(after.dir.Path(name), []byte(text), 0o644))
		}
		kinds := map[bool]bool{}
		for name, text := range earlierOutput {
			aside, moved := files[c.earlier.asideFile(name)]
			now, there := files[name]
			require.True(t, moved && aside == text || there && now == text, "%s is lost", name)
			if there {
				kinds[moved] = true
			}
		}
		require.Less(t, len(kinds), 2, "a mix of two jobs")
		after.files, after.cfg.Files, after.cfg.Journal = s.files, s.files, after.journal()
		resumed, err := NewCoordinator(after.cfg)
		require.NoError(t, err)
		require.True(t, resumed.Done())
		after.requireReplaced(resumed)
	}
}

func TestEarlierOutputIsNotTakenForAMissingOne(t *testing.T) {
	s := usedSite(t)
	c, _ := s.serve()
	other := newSite(t)
	other.addr = s.addr
	require.ErrorContains(t, other.work(t.Context(), counting), "the coordinator's directory?")
	require.NoError(t, c.Close())
	require.Equal(t, earlierOutput, s.contents("mr-"))
}

func TestJobThatWouldReplaceItsInputIsRefused(t *testing.T) {
	s := usedSite(t)
	t.Chdir(s.dir.Path("."))
	require.NoError(t, errors.Join(os.MkdirAll("sub/deep", 0o755),
		os.WriteFile("mr-01234567-m0-1.1", nil, 0o644), os.WriteFile("sub/mr-out-1", nil, 0o644),
		os.Link("mr-out-0", "hard"), os.Link("mr-out-0", "sub/mr-out-0")))
	if errors.Join(os.Symlink("mr-out-0", "link"), os.Symlink("../link", "sub/link"),
		os.Symlink("sub/deep", "deep"), os.Symlink(".", "here"), os.Symlink("in-0", "mr-out-9"),
		os.Symlink("mr-out-9", "through")) != nil {
		t.Skip("no symbolic links on this system")
	}
	before := s.contents("mr-")
	for _, input := range []string{"mr-out-0", "./mr-out-3", s.dir.Path("mr-out-1"), "link",
		"sub/link", "sub/../mr-out-0", "deep/../../mr-out-0", "here/mr-out-0", "mr-out-9",
		"through", "mr-01234567-m0-1.1"} {
		for _, out := range []string{".", "here", "deep/../..", s.dir.Path("sub") + "/.."} {
			dir, err := store.NewDir(out)
			require.NoError(t, err)
			s.cfg.Files, s.cfg.Store = []string{"in-0", input}, dir
			_, err = NewCoordinator(s.cfg)
			require.ErrorAs(t, err, new(*store.InputError), "%s in %s", input, out)
		}
	}
	require.Equal(t, before, s.contents("mr-"))

	s.cfg.Files = []string{"in-0", "hard", "sub/mr-out-0", "deep/../mr-out-1"}
	c, _ := s.run(counting)
	require.NoError(t, c.Err())
	require.Equal(t, earlierOutput["mr-out-0"], s.contents("hard")["hard"])
	require.Equal(t, "a b c d e f g", s.contents("in-0")["in-0"])
}

func TestJournalIsNoInputAndNoOutput(t *testing.T) {
	for journal, input := range map[string]string{"in": "in", "j": "j.new", "mr-out-1": "in"} {
		for _, text := range []string{"", "face"} { // either passes for a torn journal
			s := newSite(t)
			require.NoError(t, os.WriteFile(s.dir.Path(input), []byte(text), 0o644))
			j, err := OpenJournal(s.dir.Path(journal))
			require.NoError(t, err)
			s.cfg.Files, s.cfg.Journal = []string{s.dir.Path(input)}, j
			_, err = NewCoordinator(s.cfg)
			require.ErrorContains(t, err, "would")
			require.NoError(t, j.Close())
			require.Equal(t, map[string]string{input: text}, s.contents(""))
		}
	}
}

func TestWorkFileNames(t *testing.T) {
	for name := range strings.FieldsSeq(`mr-j-m0-1.1 mr-j-m0-1.1.tmp mr-j-m0-1.1.spill12
		mr-j-m0-1.1.merge.0.1 mr-j-r3-2.7.merge.1.12 mr-j.earlier-3`) {
		require.True(t, IsWorkFile(name), name)
	}
	for name := range strings.FieldsSeq(`mr-tool-r1-2.0.tar.gz mr-20240101-notes.txt mr-out-0`) {
		require.False(t, IsWorkFile(name), name)
	}
}
