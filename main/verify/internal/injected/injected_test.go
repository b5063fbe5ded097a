// Package injected runs the references and the small solutions under random settings of
// -lab.inject. A failure is a bug in the solution, or a false alarm of its suite.
package injected

import (
	"encoding/json"
	"flag"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

var (
	settings = flag.Int("settings", 0, "how many settings each solution gets, one scenario each")
	first    = flag.Int("first", 0, "the number of the first setting (default: from the commit)")
)

var solutions = strings.Fields(`
	mr mr/mrtest/tinymr raft raft/rafttest/tinyraft kvraft kvraft/kvtest/tinykv
	shardctrler shardctrler/ctrltest/tinyctrler shardkv shardkv/shardtest/tinyshard
	pow pow/powtest/tinypow pow/powtest/internal/tinyledger
	main/6.5840/kvsrv main/6.5840/kvsrv1 main/6.5840/kvsrv1/srvtest/tinysrv
	main/6.5840/kvsrv1/lock main/6.5840/kvsrv1/lock/locktest/tinylock
	main/6.5840/kvraft1/rsm main/6.5840/kvraft1/rsm/rsmtest/tinyrsm
	main/6.5840/kvraft1 main/6.5840/kvraft1/kvrafttest/tinykv main/6.5840/shardkv1
	main/6.5840/shardkv1/shardtest/tinyshard main/6.5840/kvsrv/srvtest/tinysrv`)

func TestRandomSettings(t *testing.T) {
	if *settings == 0 {
		t.Skip("it needs -settings")
	}
	if *first == 0 {
		commit, err := exec.Command("git", "rev-parse", "HEAD").Output()
		require.NoError(t, err)
		*first = 1 + int(crc32.ChecksumIEEE(commit)%1_000_000)
	}
	for _, dir := range solutions {
		t.Run(strings.ReplaceAll(dir, "/", "_"), func(t *testing.T) {
			t.Parallel()
			s := build(t, dir)
			for n := *first; n < *first+*settings; n++ {
				s.try(t, n)
			}
		})
	}
}

type solution struct {
	dir, binary string
	tests       []string      // that take added faults
	generators  []string      // that the lab does not exclude
	unit        time.Duration // of times in a setting
}

// runsSuite matches a test that runs a scenario or a suite.
var runsSuite = regexp.MustCompile(`func (TestTiny\w+)|func (Test\w+).*\{ suite\.Test\(t\)`)

func build(t *testing.T, dir string) *solution {
	s := &solution{dir: filepath.Join("../../../..", dir), unit: time.Second,
		binary: filepath.Join(t.TempDir(), "suite.exe"), generators: []string{"swarm"}}
	if strings.HasPrefix(dir, "pow") { // a block takes that long
		s.unit *= 10
	}
	out, err := s.run("go", "test", "-vet=off", "-c", "-o", s.binary)
	require.NoError(t, err, out)
	files, _ := filepath.Glob(filepath.Join(s.dir, "*_test.go"))
	var names []string
	for _, file := range files {
		source, err := os.ReadFile(file)
		require.NoError(t, err)
		for _, m := range runsSuite.FindAllSubmatch(source, -1) {
			names = append(names, string(m[1])+string(m[2]))
		}
	}
	s.tests = s.list(t, names, "drop=1%")
	require.NotEmpty(t, s.tests)
	for _, g := range append(fault.Generators(), fault.OptionalGenerators()...) {
		if slices.Equal(s.tests, s.list(t, names, g.Name)) {
			s.generators = append(s.generators, g.Name)
		}
	}
	return s
}

func (s *solution) run(program string, args ...string) (string, error) {
	cmd := exec.Command(program, args...)
	cmd.Dir, cmd.Env = s.dir, append(os.Environ(), "LAB_TRACES="+os.DevNull, "LAB_TIER=full",
		"GOMAXPROCS=1")
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// list returns the tests below some top-level ones that run with these faults.
func (s *solution) list(t *testing.T, names []string, faults string) (tests []string) {
	out, err := s.run(s.binary, "-lab.list", "-lab.inject="+faults,
		"-test.run=^("+strings.Join(names, "|")+")$")
	require.NoError(t, err, out)
	for line := range strings.Lines(out) {
		var sc contract.Scenario
		if json.Unmarshal([]byte(line), &sc) == nil && sc.Test != "" && sc.Skip == "" {
			tests = append(tests, sc.Test)
		}
	}
	slices.Sort(tests)
	return tests
}

// draw returns a setting, from mild to absurd, and from short to long.
func (s *solution) draw(r *rand.Rand) (a fault.Added) {
	perhaps := func(least, most time.Duration) time.Duration {
		return time.Duration(r.IntN(5)/3) * sim.LogUniform(r, least, most).Round(time.Millisecond)
	}
	for a.IsZero() {
		a.Drop = []float64{0, 0, 0, 0, 0, 1, 10, 30, 50, 80, 100}[r.IntN(11)]
		a.Delay, a.For = perhaps(time.Millisecond, 5*s.unit), perhaps(s.unit/10, 100*s.unit)
		a.Partition, a.Crash = perhaps(s.unit/50, 30*s.unit), perhaps(s.unit/50, 30*s.unit)
		for _, i := range r.Perm(len(s.generators))[:r.IntN(4)] {
			a.Generators = strings.Join(append(a.Named(), s.generators[i]), ",")
		}
	}
	return a
}

// try runs setting n, with n as its seed. Successive settings go through all scenarios.
func (s *solution) try(t *testing.T, n int) {
	test, results := s.tests[n%len(s.tests)], filepath.Join(t.TempDir(), "results")
	args := []string{"-test.run=^" + strings.ReplaceAll(test, "/", "$/^") + "$",
		fmt.Sprint("-lab.seed=", n),
		"-lab.inject=" + s.draw(rand.New(rand.NewPCG(uint64(n), 0))).String()}
	out, err := s.run(s.binary, append(args, "-lab.results="+results)...)
	line, _ := os.ReadFile(results)
	var res contract.Result
	if json.Unmarshal(line, &res) != nil || err != nil || res.Counters[contract.Recovered] == 0 {
		t.Errorf("%s\n%.1500s", strings.Join(args, " "), res.Failure+res.Untried+out)
	}
}
