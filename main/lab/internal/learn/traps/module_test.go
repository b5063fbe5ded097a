package traps

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/patch"
	"6.824/main/lab/internal/explain/steps"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// A module is a module of lab new with the small solution in it, built as lab run builds it.
type module struct {
	page      string // the file with the assignment
	parts     []skeleton.Part
	binary    testbin.Binary
	scenarios []testbin.Scenario
}

var packageClause = regexp.MustCompile(`(?m)^package \w+`)

// build replaces the code of a lab's skeleton with files, and keeps its test. If testdata has an
// adapter to the skeleton's signatures, the files become the package solution below that.
func build(t *testing.T, lab string, files map[string]string) module {
	dir := filepath.Join(t.TempDir(), lab)
	require.NoError(t, skeleton.Write(lab, dir, root))
	names, _ := filepath.Glob(filepath.Join(dir, "*.go"))
	for _, name := range names {
		if !strings.HasSuffix(name, "_test.go") {
			require.NoError(t, os.Remove(name))
		}
	}
	code, clause := dir, "package "+lab
	if adapter, err := os.ReadFile(filepath.Join("testdata", lab+".go.txt")); err == nil {
		require.NoError(t, os.WriteFile(filepath.Join(dir, lab+".go"), adapter, 0o644))
		code, clause = filepath.Join(dir, "solution"), "package solution"
		require.NoError(t, os.Mkdir(code, 0o755))
	}
	for name, text := range files {
		text = packageClause.ReplaceAllString(text, clause)
		require.NoError(t, os.WriteFile(filepath.Join(code, name), []byte(text), 0o644))
	}

	back, err := os.Getwd()
	require.NoError(t, err)
	t.Chdir(dir)
	defer t.Chdir(back)
	var subject workspace.Subject
	require.NoError(t, subject.Find())
	ws, all, err := subject.Open(t.Context(), gotool.BuildOptions{}, screen.Plain(io.Discard))
	if broken, ok := errors.AsType[*gotool.BuildError](err); ok {
		t.Fatalf("a patch does not compile:\n%s", broken.Output)
	}
	require.NoError(t, err)
	t.Cleanup(ws.Close)
	m := module{filepath.Join(dir, skeleton.Readme), skeleton.Parts(lab, words.English),
		all[0].Binary, all[0].Scenarios}
	m.binary.TraceDir = os.DevNull
	m.binary.Flags = append(m.binary.Flags, "-lab.patience=10s") // some patches freeze a run
	return m
}

// buildAll builds the solution and the patches of some entries. Those that change only a
// function's body share one binary.
func buildAll(t *testing.T, lab string, s *solution, entries []*entry) (module, []module) {
	var versions []map[string]string
	for _, e := range entries {
		name, text, err := s.apply(e)
		require.NoError(t, err, "line %d", e.line)
		versions = append(versions, map[string]string{name: text})
	}
	with := func(changed map[string]string) module {
		files := maps.Clone(s.files)
		maps.Copy(files, changed)
		return build(t, lab, files)
	}
	texts, merged := patch.MergeTexts(s.files, versions)
	unpatched := with(texts)
	patched := slices.Repeat([]module{unpatched}, len(entries))
	for i := range entries {
		if merged[i] {
			patched[i].binary.Env = []string{fmt.Sprint(patch.SelectorEnvVar, "=", i+1)}
		} else {
			patched[i] = with(versions[i])
		}
	}
	return unpatched, patched
}

// plan returns the jobs of a plain lab run.
func (m module) plan() (jobs []runner.Job) {
	for _, sc := range m.scenarios {
		if sc.Skip == "" {
			jobs = append(jobs,
				runner.Job{Binary: m.binary, Scenario: sc, FirstSeed: 1, Seeds: max(sc.Seeds, 1)})
		}
	}
	return steps.New(m.parts, m.scenarios).Plan(jobs, func(runner.Job) bool { return true })
}

// A lead is where the end of lab run sends a learner.
type lead struct {
	next  place // the step to work on; zero if all are green
	about place // a later step that "Next" says to read for the test that fails; else next
}

func (l lead) reaches(step place) bool { return l.next == step || l.about == step }

// follow runs jobs in the order of the assignment. It returns where lab run then leads, and the
// tallies that are red. It stops early when a job fails whose index decides.
func (m module) follow(t *testing.T, plan []runner.Job, opt runner.Options,
	decides func(job int) bool) (lead, []*runner.Tally) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	opt.Notify = func(job int, _, now runner.Snapshot) {
		if now.Failed > 0 && decides(job) {
			stop()
		}
	}
	progress := steps.New(m.parts, m.scenarios)
	firstRun := steps.Memory{FailedSeed: func(runner.Job) int64 { return 0 }}
	tallies, err := progress.Run(ctx, plan, func(runner.Job) bool { return true }, firstRun, opt)
	if ctx.Err() == nil {
		require.NoError(t, err)
	}
	var out strings.Builder
	progress.Print(screen.Plain(&out), steps.Module{AssignmentFile: m.page})
	return m.leadIn(t, out.String()),
		slices.DeleteFunc(tallies, func(t *runner.Tally) bool { return !t.IsFailing() })
}

func anyJob(int) bool { return true }

var (
	readLine    = regexp.MustCompile(`(?m)^  read  .*:(\d+)(?:,.*)?$`)
	stepHeading = regexp.MustCompile(`^#### Step (\d+): `)
)

// leadIn follows the lines "read" of an output into the README, as a learner does.
func (m module) leadIn(t *testing.T, output string) (l lead) {
	text, err := os.ReadFile(m.page)
	require.NoError(t, err)
	for _, read := range readLine.FindAllStringSubmatch(output, -1) {
		number, _ := strconv.Atoi(read[1])
		for _, line := range strings.Split(string(text), "\n")[:number] {
			if part := partHeading.FindStringSubmatch(line); part != nil {
				l.about.part = part[1]
			} else if step := stepHeading.FindStringSubmatch(line); step != nil {
				l.about.step, _ = strconv.Atoi(step[1])
			}
		}
		l.next = cmp.Or(l.next, l.about)
	}
	require.Equal(t, l.next != place{}, strings.Contains(output, "\nNext: "), output)
	return l
}

// leadOf returns where lab run leads if only one job of the plan fails. Nothing runs,
// since all jobs come with their results.
func (m module) leadOf(t *testing.T, failing int) lead {
	plan := m.plan()
	for i, job := range plan {
		result := runner.BatchResult{FirstSeed: 1, Sums: runner.Sums{Done: job.Seeds}}
		if i == failing {
			result.Failed, result.FirstFailure = 1, &runner.Failure{Seed: 1, Check: "any"}
		}
		plan[i].PriorResults = []runner.BatchResult{result}
	}
	l, _ := m.follow(t, plan, runner.Options{}, anyJob)
	return l
}
