//go:build race

package mutants_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/lab/internal/mutants"
)

// TestPlantedRaces checks that go test -race reports a data race in each layer, and that it sees
// the racing access itself.
func TestPlantedRaces(t *testing.T) {
	races := map[string]struct{ pkg, access string }{
		"loop-busy-unlocked": {"./labrpc/loop", `labrpc/loop\..*\.handle\(`},
		"outbox-unlocked":    {"./labrpc", `labrpc\..*\.post\(`},
		"raft-node-shared":   {"./raft", `raft/consensus\..*\.Status\(`},
		"arguments-reused":   {"./raft/rafttest/tinyraft", `labgob\.`},
	}
	root, err := filepath.Abs("../../../..")
	require.NoError(t, err)
	all, err := mutants.Load("testdata/races")
	require.NoError(t, err)
	require.Len(t, all, len(races))
	for _, m := range all {
		t.Run(m.Name, func(t *testing.T) {
			require.Contains(t, races, m.Name)
			overlay, err := m.Patch.Overlay(root, t.TempDir())
			require.NoError(t, err)
			// The detector only sees races that happen, which may take several runs.
			cmd := exec.Command("go", "test", "-race", "-vet=off", "-overlay", overlay, "-cpu=4",
				"-count=200", "-failfast", "-run", strings.Join(m.KilledBy, "|"),
				races[m.Name].pkg)
			cmd.Dir = root
			out, err := cmd.CombinedOutput()
			require.Error(t, err, "the mutant survived:\n%s", out)
			access := regexp.MustCompile(`by goroutine \d+:\n +6\.824/` + races[m.Name].access)
			require.True(t, access.Match(out), "no data race at %s:\n%s", access, out)
		})
	}
}

// A handler that counts its calls without a lock fails the quick tier of each reference.
//
// The tests run on one processor, so that the result does not depend on the machine's load. The
// increment must be the first statement of the RPC handler. Between two critical sections, the
// lock would order handlers that run one after the other, and the detector would see no race.
func TestScenariosFindRacesInHandlers(t *testing.T) {
	for lab, handler := range map[string]string{
		"raft": "Raft.AppendEntries", "kvraft": "Server.Write", "shardkv": "ShardKV.Write",
		"shardctrler": "Server.Write", "mr": "Coordinator.Report", "pow": "Node.Announce",
		"main/6.5840/kvraft1": "KVServer.Put", "main/6.5840/kvsrv1": "KVServer.Put",
	} {
		t.Run(lab, func(t *testing.T) {
			dir := lab
			if handler == "Server.Write" {
				dir = "raft/rsm/service"
			}
			cmd := exec.Command("go", "test", "-race", "-vet=off", "-run=TestDataRaces",
				"-cpu=1", "-overlay", countingCalls(t, dir, handler))
			cmd.Dir = filepath.Join("../../../..", lab)
			cmd.Env = append(os.Environ(), tier.Variable+"=quick")
			out, err := cmd.CombinedOutput()
			require.Error(t, err, "the race was not found:\n%s", out)
			receiver, name, _ := strings.Cut(handler, ".")
			frame := `6\.\S*\(\*` + receiver + `(\[.*\])?\)\.` + name + `\(`
			require.Regexp(t, `by goroutine \d+:\n +`+frame, string(out))
		})
	}
}

// countingCalls returns an overlay in which a method increments a new field of its receiver.
func countingCalls(t *testing.T, dir, method string) string {
	receiver, name, _ := strings.Cut(method, ".")
	declaration := regexp.MustCompile(`type ` + receiver + `(\[.*\])? struct ?\{`)
	heading := regexp.MustCompile(`func \((\w+) \*` + receiver + `[^)]*\) ` + name + `\([^{]*\{`)
	unkeyed := regexp.MustCompile(`(&` + receiver + `(?:\[.*\])?\{)(\w+[,.])`)
	pattern, err := filepath.Abs(filepath.Join("../../../..", dir, "*.go"))
	require.NoError(t, err)
	files, err := filepath.Glob(pattern)
	require.NoError(t, err)
	scratch, replace := t.TempDir(), map[string]string{}
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") { // which may have stubs of the same name
			continue
		}
		source, err := os.ReadFile(file)
		require.NoError(t, err)
		source = declaration.ReplaceAll(source, []byte("${0}planted int\n"))
		source = unkeyed.ReplaceAll(source, []byte("${1}0, ${2}"))
		source = heading.ReplaceAll(source, []byte("${0}${1}.planted++;"))
		replace[file] = filepath.Join(scratch, filepath.Base(file))
		require.NoError(t, os.WriteFile(replace[file], source, 0o644))
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replace})
	require.NoError(t, err)
	file := filepath.Join(scratch, "overlay.json")
	require.NoError(t, os.WriteFile(file, overlay, 0o644))
	return file
}
