package fault

import (
	"bytes"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/internal/jsonl"
)

// oneOfEach is a schedule with a fault of every kind.
func oneOfEach() Schedule {
	const ms = time.Millisecond
	one := []string{"raft/0"}
	return Schedule{
		{At: 1200 * ms, For: 800 * ms, Kind: "partition",
			Groups: [][]string{{"raft/0"}, {"raft/1", "raft/2"}}},
		{At: 100 * ms, Kind: "cut", From: one, To: []string{"raft/1", "raft/2"}},
		{At: 100 * ms, For: time.Second, Kind: "link", From: []string{"*"}, To: one,
			Link: &labrpc.Conditions{
				DropRequest: 0.25, DropReply: 0.5, Duplicate: 0.1, Reorder: 0.2,
				ReorderBy: labrpc.Uniform(0, 20*ms),
				Delay: labrpc.Bimodal(labrpc.Constant(ms), labrpc.Exponential(time.Second),
					0.01),
				Bandwidth: 1000, Queue: 7,
			}},
		{At: 300 * ms, For: ms, Kind: "hold", Nodes: one},
		{At: 300 * ms, For: ms, Kind: "hold", From: one, To: []string{"client*"}},
		{At: 2 * time.Hour, Kind: "crash", Nodes: one, Mode: disk.Torn},
		{At: 0, Kind: "restart", Nodes: one, Mode: disk.Lose},
		{At: 1, For: time.Minute, Kind: "pause", Nodes: one},
		{At: 5 * ms, Kind: "skew", Nodes: one, Pace: 1.25},
		{At: 5 * ms, Kind: "slowdisk", Nodes: one, Latency: labrpc.Exponential(5 * ms),
			Rate: 1 << 20},
		{At: 6 * ms, Kind: "failwrites", Nodes: one, N: -1},
		{At: 7 * ms, For: time.Second, Kind: "crashatwrite", Nodes: one, N: 3, Mode: disk.Keep},
		{At: 8 * ms, For: time.Second, Kind: "isolate", Nodes: []string{"raft/0", "raft/1"}},
		{At: 9 * ms, For: time.Second, Kind: "clients", Nodes: one},
		{At: 10 * ms, For: time.Second, Kind: "unreliable"},
		{At: 11 * ms, For: time.Second, Kind: "long-reordering"},
		{At: 12 * ms, For: time.Second, Kind: "lie", From: one, To: []string{"raft/1"}, N: 4},
		{At: 13 * ms, For: time.Second, Kind: "twin", Nodes: one},
		{At: 14 * ms, For: ms, Kind: Stall, Nodes: one, Site: "raft.Raft.Start#2", N: 2},
		{At: 15 * ms, Kind: Stalls, Site: "raft.*", N: 20, Longest: time.Second},
		{At: 16 * ms, Kind: "hangdisk", Nodes: one},
		{At: 16 * ms, Kind: "backup", Nodes: one},
		{At: 16 * ms, Kind: "olddisk", Nodes: one},
		{At: 16 * ms, Kind: "wipe", Nodes: one},
		{At: 16 * ms, Kind: "rot", Nodes: one, N: 7},
		{At: 16 * ms, Kind: "wrongdisk", Nodes: one, From: []string{"raft/1"}},
		{At: 16 * ms, Kind: "wrongpeers", Nodes: one, To: []string{"raft/1", "raft/0"}},
		{At: 16 * ms, Kind: "misroute", From: []string{"*"}, To: []string{"raft/1"}, Nodes: one},
		{At: 16 * ms, Kind: "quorum", Nodes: one},
	}
}

func TestScheduleComesBackAsItWas(t *testing.T) {
	s := oneOfEach()
	used := map[string]bool{}
	for _, f := range s {
		used[f.Kind] = true
	}
	require.Len(t, used, len(Kinds()), "this test knows all kinds: %v", Kinds())

	var b bytes.Buffer
	n, err := s.WriteTo(&b)
	require.NoError(t, err)
	require.EqualValues(t, b.Len(), n)
	require.Contains(t, b.String(),
		`{"at":"1.2s","for":"800ms","kind":"partition","groups":[["raft/0"],["raft/1","raft/2"]]}`+
			"\n")
	require.Contains(t, b.String(), `"dropRequest":0.25`, "flat")
	loaded, err := Load(&b)
	require.NoError(t, err)
	require.Equal(t, s.Sorted(), loaded)
	require.NoError(t, s.Validate([]string{"raft/0", "raft/1", "raft/2"}))
}

func TestScheduleReadsAsLines(t *testing.T) {
	lines := strings.Split(strings.TrimSpace(oneOfEach().String()), "\n")
	require.Len(t, lines, len(oneOfEach()))
	require.Equal(t, []string{
		"0.000000s restart raft/0 lose",
		"0.000000s for 1m0s pause raft/0",
		"0.005000s skew raft/0 pace=1.25",
		"0.005000s slowdisk raft/0 latency=exponential(5ms) rate=1048576B/s",
		"0.006000s failwrites raft/0 n=-1",
		"0.007000s for 1s crashatwrite raft/0 keep n=3",
		"0.008000s for 1s isolate raft/0 raft/1",
		"0.009000s for 1s clients raft/0",
		"0.010000s for 1s unreliable",
		"0.011000s for 1s long-reordering",
		"0.012000s for 1s lie raft/0 → raft/1 n=4",
		"0.013000s for 1s twin raft/0",
		"0.014000s for 1ms stall raft/0 n=2 site=raft.Raft.Start#2",
		"0.015000s stalls n=20 site=raft.* longest=1s",
		"0.016000s hangdisk raft/0",
		"0.016000s backup raft/0",
		"0.016000s olddisk raft/0",
		"0.016000s wipe raft/0",
		"0.016000s rot raft/0 n=7",
		"0.016000s wrongdisk raft/0 from raft/1",
		"0.016000s wrongpeers raft/0 peers=raft/1,raft/0",
		"0.016000s misroute * → raft/1 reaches raft/0",
		"0.016000s quorum raft/0",
		"0.100000s cut raft/0 → raft/1,raft/2",
		"0.100000s for 1s link * → raft/0 dropRequest=0.25 dropReply=0.5 duplicate=0.1 reorder=0.2 reorderBy=uniform(0s, 20ms) delay=bimodal(constant(1ms), exponential(1s), 0.01) bandwidth=1000B/s queue=7",
		"0.300000s for 1ms hold raft/0",
		"0.300000s for 1ms hold raft/0 → client*",
		"1.200000s for 800ms partition raft/0 | raft/1 raft/2",
		"7200.000000s crash raft/0 torn",
	}, lines)
}

func TestLoadSkipsCommentsAndSaysWhatIsWrongWhere(t *testing.T) {
	s,
		err := Load(strings.NewReader(
		"# by hand\n\n  {\"at\":\"1s\",\"kind\":\"pause\",\"nodes\":[\"a\"]}  \n"))
	require.NoError(t, err)
	require.Equal(t, Schedule{{At: time.Second, Kind: "pause", Nodes: []string{"a"}}}, s)
	s, err = Load(strings.NewReader(""))
	require.NoError(t, err)
	require.NotNil(t, s, "an empty schedule is one, too")

	for line, want := range map[string]string{
		`{"at":"1s","kind":"meteor","nodes":["a"]}`:                  `there is no kind "meteor" of faults, only backup, clients,`,
		`{"at":"1s","kind":"crash","nodes":["a"],"node":"b"}`:        `unknown field "node"`,
		`{"at":"-1s","kind":"crash","nodes":["a"]}`:                  `a time can't be negative`,
		`{"at":"1s","for":"-1s","kind":"crash","nodes":["a"]}`:       `a time can't be negative`,
		`{"at":"soon","kind":"crash","nodes":["a"]}`:                 `"at" must be a time such as "1.5s", not "soon"`,
		`{"kind":"crash","nodes":["a"]}`:                             `"at" must be a time such as "1.5s", not ""`,
		`{"at":"1s","for":"5","kind":"crash","nodes":["a"]}`:         `"for" must be a time such as "800ms", not "5"`,
		`{"at":7,"kind":"crash","nodes":["a"]}`:                      `at can't be a number`,
		`{"at":"1s","kind":"crash","nodes":"a"}`:                     `nodes can't be a string`,
		`{"at":"1s","kind":"crash"}`:                                 `a crash needs "nodes"`,
		`{"at":"1s","kind":"crash","nodes":["a"],"mode":"soft"}`:     `there is no crash mode "soft", only keep, lose, torn`,
		`{"at":"1s","kind":"wrongdisk","nodes":["a"],"from":["*"]}`:  `whole names of machines`,
		`{"at":"1s","kind":"crash","nodes":["a"],"pace":2}`:          `a crash has no "pace"`,
		`{"at":"1s","kind":"crash","nodes":["a"],"cut":true}`:        `a crash has no conditions`,
		`{"at":"1s","kind":"restart","nodes":["a"],"for":"1s"}`:      `a restart has no "for"`,
		`{"at":"1s","kind":"cut","from":["a"]}`:                      `a cut needs "to"`,
		`{"at":"1s","kind":"hold","nodes":["a"],"to":["b"]}`:         `a hold has no "to"`,
		`{"at":"1s","kind":"link","nodes":["a"]}`:                    `a link needs conditions ("dropRequest"`,
		`{"at":"1s","kind":"link","nodes":["a"],"dropReply":1.5}`:    `a probability is from 0 to 1, not 1.5`,
		`{"at":"1s","kind":"link","nodes":["a"],"delay":"slow(1s)"}`: `"slow(1s)"`,
		`{"at":"1s","kind":"link","nodes":["a"],"queue":3}`:          `a queue only fills where there is a bandwidth`,
		`{"at":"1s","kind":"skew","nodes":["a"]}`:                    `a skew needs "pace"`,
		`{"at":"1s","kind":"skew","nodes":["a"],"pace":-1}`:          `a pace must be above 0`,
		`{"at":"1s","kind":"failwrites","nodes":["a"],"n":-2}`:       `-1 for all, not -2`,
		`{"at":"1s","kind":"crashatwrite","nodes":["a"],"n":-2}`:     `from 1, not -2`,
		`{"at":"1s","kind":"lie","from":["a"],"to":["b"],"n":-1}`:    `from 1, not -1`,
		`crash a`: `not JSON`,
		`{"at":"1s","kind":"pause","nodes":["a"]} {}`: `not JSON`,
		`[]`: `a fault can't be an array`,
		`{"at":"1s","kind":"pause","nodes":["` + strings.Repeat("x", jsonl.MaxLine) +
			`"]}`: `longer than the limit of 1 MiB`,
	} {
		_, err := Load(strings.NewReader("# a comment\n" + line + "\n"))
		require.ErrorContains(t, err, want, line)
		require.ErrorContains(t, err, "line 2: ", line)
		require.NotContains(t, err.Error(), "json:", line)
	}
	_, err = Load(iotestErr{})
	require.ErrorContains(t, err, "no disk")
}

type iotestErr struct{}

func (iotestErr) Read([]byte) (int, error) { return 0, errors.New("no disk") }

func TestSuperfluousFieldsDoNoHarm(t *testing.T) {
	f := Fault{Kind: "isolate", Nodes: []string{"a"}, Mode: disk.Lose, From: []string{"b"}, N: 3,
		Pace: 2, Link: &labrpc.Conditions{Cut: true}, Latency: labrpc.Constant(1), Rate: 1,
		Groups: [][]string{{"c"}}}
	var b bytes.Buffer
	_, err := Schedule{f}.WriteTo(&b)
	require.NoError(t, err)
	s, err := Load(&b)
	require.NoError(t, err)
	require.Equal(t, Schedule{{Kind: "isolate", Nodes: []string{"a"}}}, s)
}

func TestValidateKnowsWhoIsThere(t *testing.T) {
	nodes := []string{"raft/0", "raft/1"}
	require.NoError(t, Schedule{{Kind: "pause", Nodes: []string{"raft/1", "raft/*"}},
		{Kind: "cut", From: []string{"client/3"}, To: nodes}}.Validate(nodes))
	for _, f := range []Fault{
		{Kind: "pause", Nodes: []string{"raft/2"}},
		{Kind: "partition", Groups: [][]string{nodes, {"raft/2"}}},
		{Kind: "cut", From: nodes, To: []string{"raft/2"}},
		{Kind: "cut", To: nodes, From: []string{"raft/2*"}},
	} {
		require.ErrorContains(t, Schedule{f}.Validate(nodes), `there is no node "raft/2`)
	}
	require.ErrorContains(t, Schedule{{Kind: "pause"}}.Validate(nodes), `a pause needs "nodes"`)
	require.ErrorContains(t, Schedule{{Kind: "paws"}}.Validate(nodes), `no kind "paws"`)
	_, err := Schedule{{Kind: "pause"}}.WriteTo(&bytes.Buffer{})
	require.Error(t, err, "what could not be read is not written")
}

func TestEveryKindIsDocumented(t *testing.T) {
	for _, name := range Kinds() {
		require.NotEmpty(t, kinds[name].doc, name)
		require.NotContains(t, KindDoc(name), "\n", name)
		require.True(t, kinds[name].affectsLink != nil || kinds[name].begin != nil ||
			kinds[name].changesRoutes ||
			kinds[name].networkWide || kinds[name].byzantine || IsStall(Fault{Kind: name}), name)
	}
	require.Empty(t, KindDoc("meteor"))
	require.Contains(t, KindDoc("hold"), "(nodes, or from to)")
	require.NotContains(t, KindDoc("unreliable"), "(", "it has no fields")
}

func FuzzLoad(f *testing.F) {
	var b bytes.Buffer
	oneOfEach().WriteTo(&b)
	f.Add(b.Bytes())
	f.Add([]byte(`{"at":"1s","kind":"link","nodes":["a"],"delay":"bimodal(1ms, 2s, 0.5)"}`))
	f.Fuzz(func(t *testing.T, in []byte) {
		s, err := Load(bytes.NewReader(in))
		if err != nil {
			return
		}
		var out bytes.Buffer
		_, err = s.WriteTo(&out)
		require.NoError(t, err, "what was read can be written")
		again, err := Load(&out)
		require.NoError(t, err)
		require.Equal(t, s.String(), again.String())
	})
}

func TestPackageDocHasAllKinds(t *testing.T) {
	text, err := os.ReadFile("doc.go")
	require.NoError(t, err)
	doc := strings.Join(strings.Fields(strings.ReplaceAll(string(text), "//", "")), " ")
	for _, kind := range Kinds() {
		require.Contains(t, doc, "- "+kind+": "+KindDoc(kind))
	}
}
