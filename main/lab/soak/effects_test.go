package main

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/run/testbin"
)

// A subject is a lab's binary, with a scenario that has no faults of its own, and one whose
// network loses messages from the start.
type subject struct {
	lab, calm, lossy string
	unit             time.Duration // both scenarios, and the losses, last three times as long
	bin              testbin.Binary
}

var subjects = []subject{
	{lab: "raft", calm: "TestBasicAgree2B", lossy: "TestUnreliableAgree2C", unit: time.Second},
	{lab: "kvraft", calm: "TestConcurrent3A", lossy: "TestUnreliable3A", unit: time.Second},
	{lab: "shardctrler", calm: "TestMoveHolds", unit: time.Second},
	{lab: "shardkv", calm: "TestChallenge1Delete", lossy: "TestUnreliable1", unit: time.Second},
	{lab: "mr", calm: "TestWordCount", unit: 100 * time.Millisecond},
	{lab: "pow", calm: "TestConverge", lossy: "TestLossy", unit: 30 * time.Second},
	{lab: "kvsrv", calm: "TestReliablePut", lossy: "TestUnreliableNet",
		unit: 100 * time.Millisecond},
	{lab: "kvraft1", calm: "TestConcurrent4B", lossy: "TestUnreliable4B",
		unit: 400 * time.Millisecond},
	{lab: "shardkv1", calm: "TestJoinBasic5A", unit: time.Second},
}

// A tracedRun has the events of one seed, and the lines that describe its added faults.
type tracedRun struct {
	events []trace.Event
	said   string
}

func (s subject) run(t *testing.T, test string, seed int64, faults string) (r tracedRun) {
	dir := t.TempDir()
	cmd := exec.Command(s.bin.Path, "-test.run=^"+test+"$", fmt.Sprint("-lab.seed=", seed),
		"-lab.inject="+faults, "-lab.trace="+dir)
	cmd.Dir, cmd.Env = s.bin.Dir, append(os.Environ(), s.bin.Env...)
	out, _ := cmd.CombinedOutput()
	require.NotContains(t, string(out), " broke ", faults)
	paths, _ := filepath.Glob(filepath.Join(dir, "*.jsonl"))
	require.Len(t, paths, 1, "%s: %s", faults, out)
	recorded, err := trace.Read(paths[0])
	require.NoError(t, err)
	return tracedRun{recorded.Events, string(out)}
}

// messages lists what has happened to the messages, if keep accepts it.
func (r tracedRun) messages(keep func(trace.Event) bool) (list []string) {
	for _, e := range r.events {
		if e.Method != "" && keep(e) {
			list = append(list, fmt.Sprint(e.At, " ", e.What()))
		}
	}
	return list
}

// affected returns how many messages the output says that a fault has affected.
func (r tracedRun) affected() (n int) {
	_, rest, _ := strings.Cut(r.said, "messages affected: ")
	n, _ = strconv.Atoi(strings.TrimSpace(strings.SplitN(rest, "\n", 2)[0]))
	return n
}

func isLost(e trace.Event) bool {
	return e.Kind == trace.KindDropped || e.Kind == trace.KindReplyDropped
}

func TestAddedFaultsDoWhatTheySay(t *testing.T) {
	tier.Long(t, "it builds and runs every lab")
	ws := newWorkspace(t)
	for i, s := range subjects {
		t.Run(s.lab, func(t *testing.T) {
			found, err := findSolutions(t.Context(), ws, []string{s.lab})
			require.NoError(t, err)
			s.bin, err = found[0].build(t.Context(), false)
			require.NoError(t, err)
			seed, r := int64(1+i), rand.New(rand.NewPCG(uint64(i), 0))
			s.reportAgreesWithTrace(t, seed, r)
			s.faultWithoutEffectChangesNothing(t, seed, r)
			s.faultSavesNoMessage(t, seed, r)
		})
	}
}

// drawTarget returns the part of an aimed fault after the sign =.
func (s subject) drawTarget(r *rand.Rand) string {
	from := s.unit + time.Duration(r.Int64N(int64(s.unit)))
	times := []string{"", fmt.Sprintf("@%v..+%v", from, s.unit), fmt.Sprint("/", from)}
	return []string{"any", "*"}[r.IntN(2)] + times[r.IntN(len(times))]
}

func (s subject) reportAgreesWithTrace(t *testing.T, seed int64, r *rand.Rand) {
	share, target := 1+r.IntN(40), s.drawTarget(r)
	for effect, isEffect := range map[string]func(trace.Event) bool{
		fmt.Sprintf("drop:%d%%", share): func(e trace.Event) bool {
			return isLost(e) && e.Text == "drop"
		},
		"isolate": func(e trace.Event) bool { return isLost(e) && e.Text == "cut" },
		"hold":    func(e trace.Event) bool { return e.Kind == trace.KindHeld },
	} {
		faults := effect + "=" + target
		run := s.run(t, s.calm, seed, faults)
		require.Len(t, run.messages(isEffect), run.affected(), "%s: %s", faults, run.said)
		require.Equal(t, run.affected() == 0, strings.Contains(run.said, "never happened"), faults)
	}
}

func (s subject) faultWithoutEffectChangesNothing(t *testing.T, seed int64, r *rand.Rand) {
	all := func(trace.Event) bool { return true }
	test := cmp.Or(s.lossy, s.calm)
	whom := []string{"any", "*"}[r.IntN(2)]
	faults := fmt.Sprintf("drop=0.0000001%%,isolate=%s.NoSuchCall,hold=client/99", whom)
	run := s.run(t, test, seed, faults)
	require.NotContains(t, run.said, "FAIL")
	require.Equal(t, 3, strings.Count(run.said, "never happened"), run.said)
	require.True(t, slices.Equal(s.run(t, test, seed, "drop=0%").messages(all), run.messages(all)))
}

// faultSavesNoMessage relies on the network, which decides a request's fate by its link and
// number.
func (s subject) faultSavesNoMessage(t *testing.T, seed int64, r *rand.Rand) {
	if s.lossy == "" {
		return
	}
	type request struct {
		from, to string
		n        uint64
	}
	requests := func(run tracedRun, keep func(trace.Event) bool) map[request]bool {
		found := map[request]bool{}
		for _, e := range run.events {
			if keep(e) && e.Copy == 0 && e.At < 3*s.unit {
				found[request{e.Node, e.To, e.N}] = true
			}
		}
		return found
	}
	lost := requests(s.run(t, s.lossy, seed, "drop=0%"), func(e trace.Event) bool {
		return e.Kind == trace.KindDropped && (e.Text == "drop" || e.Text == "unreliable")
	})
	require.NotEmpty(t, lost)
	faults := []string{"drop:1%", "delay:1ms", "hold"}[r.IntN(3)] + "=" + s.drawTarget(r)
	delivered := requests(s.run(t, s.lossy, seed, faults),
		func(e trace.Event) bool { return e.Kind == trace.KindDelivered })
	for q := range lost {
		require.False(t, delivered[q], "%s has saved %v", faults, q)
	}
}
