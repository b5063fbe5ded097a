package labtest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/shrink"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// rotation is a scenario of 10 s with five servers. From 1 s on, n/1 leads, and from 5 s on, n/2.
// At each full second i, n/(i%5) has the event "tick". n/4 is spared crashes.
func rotation(w *sim.World) {
	for i := range 5 {
		w.AddMachine(fmt.Sprint("n/", i), func(*sim.Process) func() { return nil }).Start()
	}
	w.Machine("n/4").Spare()
	w.AddLeaderFinder(func(*sim.Actor) (string, bool) {
		return fmt.Sprint("n/", 1+int(w.Now()/(5*time.Second))%2), w.Now() >= time.Second
	})
	w.AddRole("pair", func(*sim.Actor) []string { return []string{"n/0", "n/3"} })
	w.AddRole("nobody", func(*sim.Actor) []string { return nil })
	w.OnRecovery(func() {})
	for i := 1; i <= 10; i++ {
		w.Sleep(time.Second)
		w.Signal("tick", fmt.Sprint("n/", i%5))
	}
}

func runRotation(t *testing.T, faults string, then func(*sim.World)) *runner {
	t.Setenv("LAB_TRACES", os.DevNull)
	r := &runner{t: t, suite: &Suite{Name: "kit"}, seed: 1}
	if faults != "" {
		require.NoError(t, r.addedFaults.Set(faults))
	}
	r.scenario = Scenario{Name: "TestIt", Limit: time.Minute, Run: func(w *sim.World) {
		rotation(w)
		if then != nil {
			then(w)
		}
	}}
	return r
}

// strikesOf lists the faults of a run, with their times in tenths of a second.
func strikesOf(res *result) (strikes []string) {
	for _, f := range res.outcome.Injected {
		nodes := strings.Join(f.Nodes, " ")
		strikes = append(strikes, fmt.Sprint(f.At.Truncate(100*time.Millisecond), " ", nodes))
	}
	return strikes
}

func TestAimedFaultsFindTheirVictimsAndTimes(t *testing.T) {
	for faults, want := range map[string][]string{
		"crash=n/3@2s":                 {"2s n/3"},
		"pause=n/*@2s":                 {"2s n/0 n/1 n/2 n/3 n/4"},
		"crash=n/*@2s":                 {"2s n/0 n/1 n/2 n/3"},
		"isolate=leader":               {"1s n/1"}, // It waits for the first one.
		"isolate=leader@6s..7s":        {"6s n/2"},
		"isolate=leader@2s/4s":         {"2s n/1", "6s n/2"},
		"isolate=leader@2s..7s/2s":     {"2s n/1", "4s n/1", "6s n/2"},
		"isolate=leader@0s..900ms":     nil,
		"isolate=leader@election":      {"1s n/1"},
		"isolate=follower@election/3s": {"1s n/2", "5s n/3"},
		"isolate=follower@tick":        {"2s n/2"}, // The first tick is the leader's.
		"isolate=n/0+leader@2s":        {"2s n/0 n/1"},
		"isolate=leader+pair@tick":     {"1s n/1 n/0 n/3"},
		"isolate=leader+nobody":        nil,
		"isolate=leader+follower+follower+follower+follower+follower": nil,
		"isolate=pair@tick":       {"3s n/0 n/3"},
		"isolate=any@tick/3500ms": {"1s n/1", "5s n/0", "9s n/4"},
		"isolate=minority@tick":   {"1s n/0 n/1"},
		"isolate=majority@tick":   {"1s n/0 n/1 n/2"},
	} {
		r := runRotation(t, faults, nil)
		require.True(t, r.run(true).OK, faults)
		require.Equal(t, want, strikesOf(r.runOnce("", nil)), faults)
	}
}

func TestFaultsThatNeverHappenAreNamed(t *testing.T) {
	file := filepath.Join(t.TempDir(), "faults")
	require.NoError(t, os.WriteFile(file, []byte(`{"at":"1s","kind":"pause","nodes":["n/0"]}
		{"at":"2s","kind":"crash","nodes":["n/4"]}
		{"at":"3s","kind":"pause","nodes":["n/7"]}
		{"at":"30s","kind":"pause","nodes":["n/1"]}`), 0o600))
	res := runRotation(t, "pause=n/5,crash=n/4,pause=nobody,pause=any@tock,pause=any@20s,"+
		"isolate=leader,file="+file, nil).run(false)
	require.True(t, res.OK, res.Failure)
	var lines []string
	for _, line := range contract.DescribeFaults(res.Counters) {
		lines = append(lines, strings.TrimPrefix(line.String(), "never happened in 1 run: "))
	}
	require.Equal(t, []string{
		"3.000000s pause n/7 (the scenario has no such machine)",
		"pause=n/5 (the scenario has no such machine)",
		"2.000000s crash n/4 (the scenario spares that machine this fault)",
		"crash=n/4 (the scenario spares that machine this fault)",
		"pause=nobody (no running machine was seen in that role)",
		"pause=any@tock (its event did not happen to that machine, or can't be seen in this code)",
		"30.000000s pause n/1 (its time fell into the setup, or after the end)",
		"pause=any@20s (its time fell into the setup, or after the end)",
		"isolate=leader (it met no message that would have arrived without it)",
		"1.000000s pause n/0 (that machine was down or idle anyway)",
	}, lines)

	r := runRotation(t, "", nil)
	r.faults = fault.Schedule{{At: time.Second, Kind: fault.KindPause, Nodes: []string{"n/0"}},
		{At: time.Minute, Kind: fault.KindPause, Nodes: []string{"n/1"}}}
	missed := contract.DescribeFaults(r.run(false).Counters)
	require.Len(t, missed, 1)
	require.Contains(t, missed[0].String(), "60.000000s pause n/1")
}

func TestACutIsOnlyBetweenItsVictims(t *testing.T) {
	strikes := runRotation(t, "cut=leader+pair@2s", nil).runOnce("", nil).outcome.Injected
	require.Len(t, strikes, 1)
	require.Equal(t, [][]string{{"n/1"}, {"n/0", "n/3"}}, strikes[0].Groups)
}

// Voter is a service whose calls always succeed.
type Voter struct{}

func (Voter) Vote(int, *int) {}

func TestARequestIsAnEvent(t *testing.T) {
	vote := func(w *sim.World) {
		w.AddMachine("voter", func(p *sim.Process) func() {
			p.Serve(Voter{})
			return nil
		}).Start()
		w.Expose(w.Machine("voter"))
		w.Dial("n/0", "voter").Call("Voter.Vote", 0, new(int))
		w.Sleep(time.Second)
	}
	for faults, want := range map[string]string{
		"crash=any@Vote":       "struck once: crash=any@Vote (voter)",
		"crash=n/0@Voter.Vote": "struck once: crash=n/0@Voter.Vote (n/0)",
		"crash=n/1@Vote":       "its event did not happen to that machine",
		"crash=any@Veto":       "there was no such RPC, only Voter.Vote",
		"drop-replies=100%":    "messages affected: 1",
		"skew=n/0":             "that machine's code uses no clock",
	} {
		res := runRotation(t, faults, vote).run(false)
		require.True(t, res.OK, res.Failure)
		require.Contains(t, contract.DescribeFaults(res.Counters)[0].String(), want)
	}
}

// A failure that needs a late fault is found, shrunk, and replayed from its file alone.
func TestLateFaultsHappenAndAreReplayed(t *testing.T) {
	file := filepath.Join(t.TempDir(), "my faults.jsonl")
	for _, faults := range []string{"crash=n/3@40s..41s", "file=" + file} {
		require.NoError(t, os.WriteFile(file,
			[]byte(`{"at":"40s","for":"1s","kind":"crash","nodes":["n/3"]}`), 0o600))
		r := runRotation(t, "isolate=any@tick/2s,"+faults, func(w *sim.World) {
			w.OnLoad(func() func() { return func() {} })
			w.OnRecovery(func() {
				w.Require(w.Machine("n/3").Incarnation() == 1, "no restart", "", "restarted")
			})
		})
		res := r.run(false)
		require.Equal(t, "no restart", res.Check, faults)
		path := filepath.Join(t.TempDir(), "x.case")
		require.NoError(t, r.shrink(res).Case.Save(path))
		require.NoError(t, os.Remove(file))

		saved, err := shrink.LoadFile(path)
		require.NoError(t, err)
		require.Equal(t, r.addedFaults.Aimed, saved.Added.Aimed)
		require.Len(t, saved.Faults, 1)
		again := r.suite.runCase(t, r.scenario, saved, path)
		require.Equal(t, "no restart", again.Check)
		require.Equal(t, saved.Digest, again.Digest)
	}
}

func TestScenariosAimFaults(t *testing.T) {
	r := runRotation(t, "", func(w *sim.World) { // n/1 has just become leader.
		w.Sleep(time.Second)
		stop := w.Self().Aim(fault.Aim{Whom: fault.RoleLeader, On: fault.EventElection,
			Every: time.Second, Fault: fault.Fault{Kind: fault.KindPause, For: time.Second}})
		w.Sleep(10 * time.Second)
		stop()
		w.Sleep(10 * time.Second)
	})
	require.True(t, r.run(true).OK)
	res := r.runOnce("", nil)
	require.Equal(t, []string{"15s n/2", "20s n/1"}, strikesOf(res))

	r.faults = res.outcome.Injected
	replayed := r.runOnce("", nil)
	require.Equal(t, res.Digest, replayed.Digest)
	require.EqualValues(t, 2, replayed.Counters[trace.KindPause])
}

func TestFileOfReplacedFaultsIsBlamedOnlyForScriptedChecks(t *testing.T) {
	for check, isBlamed := range map[string]bool{"liveness": true, "safe": false} {
		r := runRotation(t, "", func(w *sim.World) { w.Violate(check, "", "broken") })
		require.NotContains(t, r.run(false).Failure, "-lab.inject")
		r.faults = fault.Schedule{{At: time.Second, Kind: fault.KindPause, Nodes: []string{"n/0"}}}
		res := r.run(false)
		require.Equal(t, check, res.Check)
		require.Equal(t, isBlamed, strings.Contains(res.Failure, "-lab.inject"), res.Failure)
	}
}

func TestWrongTargetsAreRefused(t *testing.T) {
	defer func(faults fault.Added) { addedFaults = faults }(addedFaults)
	listed := &Suite{Name: "kit", HasLeaders: true, Targets: Targets{
		Machines: []string{"n/0", "n/1"},
		Roles:    map[string]string{"primary": ""},
		Events:   map[string]string{"prepare": ""},
	}}
	bare := &Suite{Name: "kit"}
	file := filepath.Join(t.TempDir(), "faults")
	for _, test := range []struct {
		suite           *Suite
		faults, refusal string
	}{
		{listed, "crash=primary@prepare,crash=n/*@election,isolate=minority", ""},
		{listed, "partition=leader+n/1@Vote", ""},
		{listed, "partition=leader+n/2", `no machine "n/2"`},
		{listed, "crash=laeder", "did you mean leader?"},
		{listed, "crash=primray@1s", "did you mean primary?"},
		{listed, "crash=n/2@1s", `no machine "n/2", only n/0 to n/1; did you mean n/0?`},
		{listed, "crash=node/1", "did you mean n/1?"},
		{listed, "isolate=client,hold=client/3,drop=*.Vote", ""},
		{listed, "crash=client/3", "a client takes only faults of the network"},
		{listed, "isolate=clients", "client* for all"},
		{listed, "drop=Vote", "for an RPC, write *.Vote"},
		{listed, "slow-disk:0ms..9ms=any", "not declared to use its simulated machine"},
		{listed, `{"at":"1s","kind":"crash","nodes":["leader"]}`, "such as crash=leader@2s"},
		{listed, "crash=n@1s", "did you mean n/*?"},
		{listed, "crash=leader/3", "write leader/3s; its machines are n/0 to n/1"},
		{listed, "crash=any@prepar", "did you mean prepare?"},
		{listed, "crash=any@lunchtime", `no event "lunchtime"`},
		{listed, "slow-disk=any", "not declared to use its simulated machine"},
		{listed, `{"at":"1s","kind":"cut","from":["client/1"],"to":["n/2"]}`, `no machine "n/2"`},
		{listed, `{"at":"1s","kind":"wipe","nodes":["n/0"]}`, "Only a scenario"},
		{bare, "crash=whatever/1@1s", ""},
		{bare, "isolate=leader", `no role or machine "leader"`},
		{bare, "isolate=minorty", "did you mean minority?"},
	} {
		if strings.HasPrefix(test.faults, "{") {
			require.NoError(t, os.WriteFile(file, []byte(test.faults), 0o600))
			test.faults = file
		}
		addedFaults = fault.Added{}
		require.NoError(t, addFaults(test.faults))
		refusal := test.suite.addedFaultsRefusal()
		require.Contains(t, refusal, test.refusal, test.faults)
		require.Equal(t, test.refusal == "", refusal == "", refusal)
	}
}

func TestLoadOutlastsTheFaults(t *testing.T) {
	for faults, end := range map[string]time.Duration{
		"pause=n/0@1s": 20, "pause=n/0@0s..40s": 40, "pause=n/0@tick..+40s": 45,
		"pause=n/0@1s..30s/2s": 30, "pause=n/0/1h": 20, "drop=0%,load=3m": 180,
	} {
		res := runRotation(t, faults, func(w *sim.World) {
			w.OnLoad(func() func() { return func() {} })
		}).run(false)
		require.True(t, res.OK, res.Failure)
		require.InDelta(t, end*time.Second, res.Virtual(), 1.1*float64(time.Second), faults)
	}
}

func TestFailureBeforeTheFirstStrikeCountsInAReplay(t *testing.T) {
	r := runRotation(t, "crash=n/3@30s", func(w *sim.World) { w.Violate("liveness", "", "stuck") })
	res := r.run(false)
	require.Equal(t, "liveness", res.Check)
	require.NotNil(t, r.shrink(res))
}

func TestSlowWriteEndsWithTheAddedFaults(t *testing.T) {
	res := runRotation(t, "slow-disk:1h=n/0", func(w *sim.World) {
		synced := make(chan error, 1)
		volume := w.Machine("n/0").Process().Open()
		go func() { synced <- volume.Replace(map[string][]byte{"file": {1}}) }()
		w.OnLoad(func() func() { return func() {} })
		w.OnRecovery(func() {
			w.Sleep(2 * time.Second)
			w.Require(len(synced) == 1, "liveness", "", "the write goes on")
		})
	}).run(false)
	require.True(t, res.OK, res.Failure)
}

func TestOnlyAFaultThatHasStruckCutsALongScriptShort(t *testing.T) {
	for faults, isCut := range map[string]bool{"drop=0%": false, "crash=n/0@1s..2s": true} {
		r := runRotation(t, faults, func(w *sim.World) { w.Sleep(40 * time.Second) })
		r.suite.Span = 5 * time.Second
		res := r.run(false)
		require.True(t, res.OK, res.Failure)
		require.Equal(t, isCut, res.wasCutShort(), faults)
	}
}
