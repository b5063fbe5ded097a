package slurm

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const (
	shares = 16 // as the script has them
	seeds  = 1600
	sweep  = "raft/TestManyElections2A -budget 1s -seeds 1600"
)

// A recipe has the commands in the comment of slurm.sh.
type recipe struct{ build, makeFolder, submit, merge, submitAgain string }

// readRecipe returns the commands as they are written, but with a smaller sweep.
func readRecipe(t *testing.T) recipe {
	script, err := os.ReadFile("main/lab/deploy/slurm.sh")
	require.NoError(t, err)
	var lines []string
	for _, m := range regexp.MustCompile(`(?m)^#     (.*)`).FindAllSubmatch(script, -1) {
		lines = append(lines, strings.Replace(string(m[1]), "raft -seeds 100000", sweep, 1))
	}
	require.Len(t, lines, 5)
	require.Contains(t, lines[2], sweep)
	return recipe{lines[0], lines[1], lines[2], lines[3], lines[4]}
}

// submit runs a command of sbatch, and returns the ID of its job.
func submit(t *testing.T, line string) string {
	return strings.TrimSpace(strings.TrimPrefix(sh(t, 0, line), "Submitted batch job"))
}

func awaitEmptyQueue(t *testing.T) {
	await(t, "the tasks", func() bool { return sh(t, 0, "sleep 0.5; squeue --noheader") == "" })
}

// disturb cancels shares 3 and 7 of a job, and requeues the others, as soon as each has stored its
// first seeds.
func disturb(t *testing.T, job string) {
	disturbed := map[int]bool{}
	await(t, "each share's first seeds", func() bool {
		for share := 1; share <= shares; share++ {
			file := fmt.Sprintf("results/%d.jsonl", share)
			if disturbed[share] {
				continue
			}
			require.NoFileExists(t, file, "the share has ended undisturbed; give it more seeds")
			stored, _ := os.ReadFile(file + ".part") // it may not have begun
			if strings.Count(string(stored), "\n") < 2 {
				continue
			}
			stop := "scontrol requeue"
			if share == 3 || share == 7 {
				stop = "scancel"
			}
			sh(t, 0, fmt.Sprintf("%s %s_%d", stop, job, share))
			disturbed[share] = true
		}
		return len(disturbed) == shares
	})
}

// storedSeeds returns the seeds in the result files, in order, without the help of lab merge.
func storedSeeds(t *testing.T) (all []int) {
	for text := range strings.Lines(sh(t, 0, "cat results/*.jsonl")) {
		var line struct{ Part struct{ From, Done int } }
		require.NoError(t, json.Unmarshal([]byte(text), &line))
		for i := range line.Part.Done {
			all = append(all, line.Part.From+i)
		}
	}
	slices.Sort(all)
	return all
}

func TestSweep(t *testing.T) {
	if !isolate(t) {
		return
	}
	tree := t.TempDir()
	t.Setenv("TREE", tree)
	sh(t, 0, `cd "$(git rev-parse --show-toplevel)" && git ls-files -zco --exclude-standard |
		tar --null --ignore-failed-read -cT - | tar -xC "$TREE"`)
	t.Chdir(tree)
	startCluster(t)
	nodeTemp := t.TempDir()
	t.Setenv("TMPDIR", nodeTemp)
	t.Setenv("LAB_LANG", "en")
	r := readRecipe(t)
	sh(t, 0, r.build)

	t.Log("tasks are cancelled and requeued")
	sh(t, 0, r.makeFolder)
	disturb(t, submit(t, r.submit))
	awaitEmptyQueue(t)
	require.Regexp(t, `(?s)ok so far.*share 3/16 is incomplete.*share 7/16`, sh(t, 2, r.merge))
	submit(t, r.submitAgain)
	awaitEmptyQueue(t)
	verdict := sh(t, 0, r.merge)
	code := regexp.MustCompile(`\ncode \w+`).FindString(verdict)
	require.NotEmpty(t, code, verdict)
	stored := storedSeeds(t)
	require.Len(t, stored, seeds)
	for i, seed := range stored {
		require.Equal(t, i+1, seed)
	}
	require.Len(t, strings.Fields(sh(t, 0, "grep -l 'ran earlier' results/*.log")), shares)

	t.Log("a server may vote twice, and the old results are still there")
	sh(t, 0, `sed -i 's/free := n.votedFor.*/free := true/' raft/consensus/election.go`)
	submit(t, r.submit)
	awaitEmptyQueue(t)
	require.Contains(t, sh(t, 2, r.merge), "incomplete: 16 of 16 result files")

	t.Log("the bug is found, and its evidence outlives the node's temporary folder")
	require.NoError(t, os.Rename("results", "earlier"))
	sh(t, 0, r.makeFolder)
	submit(t, r.submit)
	awaitEmptyQueue(t)
	verdict = sh(t, 1, r.merge)
	require.Contains(t, verdict, "one vote per term")
	require.NotContains(t, verdict, code)
	require.NotContains(t, verdict, nodeTemp)
	require.FileExists(t, regexp.MustCompile(`\S+\.traces/\S+\.jsonl`).FindString(verdict))
	cases, err := filepath.Glob("results/*.traces/raft/*.case")
	require.NoError(t, err)
	require.NotEmpty(t, cases)
	require.Contains(t, sh(t, 1, "./lab replay "+cases[0]), "one vote per term")
}
