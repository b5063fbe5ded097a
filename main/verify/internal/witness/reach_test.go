package witness

import (
	"encoding/json"
	"flag"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/tier"
)

var reach = flag.Bool("reach", false, "compare the coverage of the course's scenarios with "+
	"that of the searches for data races, which takes minutes")

// smallSolutions has the test of each lab's small solution, by its folder. The course has no
// ledger.
var smallSolutions = map[string]string{
	"raft/rafttest/tinyraft":                    "TestTinyRaft",
	"kvraft/kvtest/tinykv":                      "TestTinyKV",
	"shardctrler/ctrltest/tinyctrler":           "TestTinyCtrler",
	"shardkv/shardtest/tinyshard":               "TestTinyShard",
	"mr/mrtest/tinymr":                          "TestTinyMR",
	"main/6.5840/kvsrv/srvtest/tinysrv":         "TestTinySrv",
	"main/6.5840/kvsrv1/srvtest/tinysrv":        "TestTinySrv",
	"main/6.5840/kvsrv1/lock/locktest/tinylock": "TestTinyLock",
	"main/6.5840/kvraft1/rsm/rsmtest/tinyrsm":   "TestTinyRSM",
	"main/6.5840/kvraft1/kvrafttest/tinykv":     "TestTinyKV",
	"main/6.5840/shardkv1/shardtest/tinyshard":  "TestTinyShard",
}

// searchSeeds returns those that lab runs at least. The small solutions' own tests have fewer.
func searchSeeds(test string) string {
	if test == "TestTinyRaft" {
		return "-lab.seeds=6"
	}
	return "-lab.seeds=4"
}

func TestTheSearchForRacesReachesWhatTheCourseReaches(t *testing.T) {
	if !*reach {
		t.Skip("it needs -reach")
	}
	// The search has no fixed order, so one round may miss a rare branch.
	const rounds = 3
	for dir, test := range smallSolutions {
		t.Run(strings.ReplaceAll(dir, "/", "-"), func(t *testing.T) {
			s := solution{t, dir, test}
			missed := s.blocksOf("^("+strings.Join(s.courseScenarios(), "|")+")$", "-lab.seeds=1")
			t.Logf("the course reaches %d blocks", len(missed))
			for round := 1; round <= rounds && len(missed) > 0; round++ {
				for block := range s.blocksOf("^TestDataRaces", "-race", searchSeeds(test)) {
					delete(missed, block)
				}
				t.Logf("after round %d, the search has missed %d", round, len(missed))
			}
			require.Empty(t, strings.Join(slices.Sorted(maps.Keys(missed)), "\n"))
		})
	}
}

type solution struct {
	t         *testing.T
	dir, test string
}

func (s solution) goTest(scenarios string, flags ...string) string {
	args := []string{"test", "-vet=off", "-cover", "-run=^" + s.test + "$/" + scenarios}
	cmd := exec.CommandContext(s.t.Context(), "go", append(args, flags...)...)
	cmd.Dir = filepath.Join("../../../..", s.dir)
	cmd.Env = append(cmd.Environ(), tier.Variable+"=full")
	out, err := cmd.CombinedOutput()
	require.NoError(s.t, err, "%s", out)
	return string(out)
}

func (s solution) courseScenarios() (names []string) {
	for line := range strings.Lines(s.goTest("", "-lab.list")) {
		var sc contract.Scenario
		if json.Unmarshal([]byte(line), &sc) == nil && sc.Course {
			names = append(names, sc.Name)
		}
	}
	require.NotEmpty(s.t, names)
	return names
}

// blocksOf returns the blocks of the solution's code that some scenarios run.
func (s solution) blocksOf(scenarios string, flags ...string) map[string]bool {
	profile := filepath.Join(s.t.TempDir(), "profile")
	s.goTest(scenarios, append(flags, "-coverprofile="+profile)...)
	text, err := os.ReadFile(profile)
	require.NoError(s.t, err)
	blocks := map[string]bool{}
	for line := range strings.Lines(string(text)) {
		if f := strings.Fields(line); len(f) == 3 && f[2] != "0" { // block, statements, count
			blocks[f[0]] = true
		}
	}
	require.NotEmpty(s.t, blocks)
	return blocks
}
