package fault

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAimNotation(t *testing.T) {
	type meaning struct {
		whom, on  string
		at, every time.Duration
		strike    string
	}
	const s = time.Second
	for text, want := range map[string]meaning{
		"crash=kv/1@2s":          {whom: "kv/1", at: 2 * s, strike: "for 1.5s crash v lose"},
		"isolate=leader@1s..4s":  {whom: "leader", at: s, strike: "for 3s isolate v"},
		"isolate=leader@1s..":    {whom: "leader", at: s, strike: "isolate v"},
		"pause=leader/2s":        {whom: "leader", every: 2 * s, strike: "for 1s pause v"},
		"pause=kv/0":             {whom: "kv/0", strike: "pause v"},
		"pause=kv/10/1m":         {whom: "kv/10", every: 60 * s, strike: "for 30s pause v"},
		"crash=worker@map":       {whom: "worker", on: "map", strike: "for 1.5s crash v lose"},
		"restart=g101/*@1s":      {whom: "g101/*", at: s, strike: "restart v lose"},
		"partition=minority":     {whom: "minority", strike: "partition v | o"},
		"cut-from=leader":        {whom: "leader", strike: "cut v → o"},
		"cut-to=leader":          {whom: "leader", strike: "cut o → v"},
		"skew:0.5=any":           {whom: "any", strike: "skew v pace=0.5"},
		"slowdisk:1s=follower":   {whom: "follower", strike: "slowdisk v latency=constant(1s)"},
		"hold=any@move..+3s/10s": {whom: "any", on: "move", every: 10 * s, strike: "for 3s hold v"},
		"hold=any@1s..9s/2s":     {whom: "any", at: s, every: 2 * s, strike: "for 1s hold v"},
		"drop:100%=kv/1.Raft.RequestVote@2s": {whom: "kv/1", at: 2 * s,
			strike: "for 1.5s link v method=Raft.RequestVote dropRequest=1 dropReply=1"},
		"drop-replies=50%": {whom: "*", strike: "link v dropReply=0.5"},
		"late:1s=a+b@Vote": {whom: "a+b", on: "Vote",
			strike: "for 1.5s link v reorder=0.1 reorderBy=constant(1s)"},
		"drop=50%/2s": {whom: "*", every: 2 * s,
			strike: "for 1s link v dropRequest=0.5 dropReply=0.5"},
		"drop=50%@1s..2s": {whom: "*", at: s,
			strike: "for 1s link v dropRequest=0.5 dropReply=0.5"},
	} {
		var added, again Added
		require.NoError(t, added.Set(text), text)
		aim := added.Aims()[0]
		f, _ := aim.Against([]string{"v"}, []string{"o"})
		strike := f.String()[len("0.000000s "):]
		require.Equal(t, want, meaning{aim.Whom, aim.On, aim.Fault.At, aim.Every, strike}, text)
		require.NoError(t, again.Set(added.String()))
		require.Equal(t, added, again)
	}
}

func TestEachEffectMakesAValidFault(t *testing.T) {
	for _, e := range effects {
		var added Added
		require.NoError(t, added.Set(e.name+"=any+any/1s"))
		for _, others := range [][]string{nil, {"b"}} {
			strike, ok := added.Aims()[0].Against([]string{"a", "c"}, others)
			require.True(t, ok)
			require.NoError(t, strike.Check(), e.name)
			require.Equal(t, e.fault.Kind, strike.Kind)
		}
	}
}

func TestServersWithoutOthersAreSeparatedFromEachOther(t *testing.T) {
	for _, text := range []string{"partition=*", "cut-to=*", "cut-from=*"} {
		var added Added
		require.NoError(t, added.Set(text))
		strike, _ := added.Aims()[0].Against(on("a", "b"), nil)
		s := newFakeStage("a", "b")
		s.begin(strike)
		require.Equal(t, on("ab", "ba"), s.cuts("a", "b", "client"), text)
		_, ok := added.Aims()[0].Against(on("a"), nil)
		require.False(t, ok, text)
	}
}

func TestMistakesInAims(t *testing.T) {
	for text, want := range map[string]string{
		"pause":                       "pause needs a name or a role, as in pause=any@2s",
		"isolate=2s":                  "isolate needs a name or a role",
		"crash=1s@2s":                 "crash needs a name or a role",
		"crash=leader@":               "@ needs a time",
		"crash=leader@2":              `@ takes a time from 0s to 1h, not "2"`,
		"crash=leader@-1s":            "@ takes a time",
		"crash=leader@2h":             "@ takes a time",
		"crash=leader@4s..1s":         "4s.. takes a time from 4.001s",
		"crash=leader@commit..3s":     "write @commit..+3s",
		"crash=leader@1s..+3s/2s":     "shorter than its period",
		"drop=leader:50%":             "as in drop:50%=leader",
		"crash=a,b/1@2s":              "as crash=b/1@2s would",
		"skew:1.5":                    "needs a name or a role",
		"crash=leader/1ms":            "a period takes a time from 10ms",
		"restart=leader@1s..2s":       "it is over at once",
		"crash:3=leader":              "crash takes no amount",
		"drop:3=leader":               "drop takes a share",
		"drop:0%=leader":              "needs conditions",
		"skew:NaN=leader":             "skew takes a factor",
		"isolat=leader":               "did you mean isolate?",
		"hold=a@1s,hold=a@1s":         "hold=a@1s is given twice",
		"file=a.jsonl,b.jsonl":        "two files of faults",
		"drop=0%,drop=10%":            "drop is given twice",
		"crash=leader.RequestVote":    "can't be aimed at an RPC",
		"cut=leader":                  "as in cut=leader+follower",
		"skew:1=any":                  "no skew",
		"crash=leader+":               "+ joins names or roles",
		"file=":                       "file takes the name of a file",
		"slow-disk:fast=leader@1s..":  "slow-disk takes a time",
		"delay:fast=leader@1s..+10ms": "delay takes a time",
	} {
		require.ErrorContains(t, errors.Unwrap(new(Added).Set(text)), want, text)
	}
}

func TestNoLossIsARunToCompareWith(t *testing.T) {
	var control, other Added
	require.NoError(t, control.Set("drop=0%"))
	require.False(t, control.IsZero())
	require.True(t, control.IsControl())
	require.Empty(t, control.Plains())
	require.Equal(t, "drop=0%", control.String())

	require.NoError(t, other.Set("drop=0%,crash=1s"))
	require.False(t, other.IsControl())
}

func TestFileOfAddedFaults(t *testing.T) {
	path := filepath.Join(t.TempDir(), "my faults.jsonl")
	var added Added
	require.NoError(t, added.Set(path))
	require.Equal(t, "file="+path, added.String())
	_, _, err := added.WithFile()
	require.ErrorIs(t, err, os.ErrNotExist)

	const crash = `{"at":"1s","kind":"crash","nodes":["a"]}`
	for contents, want := range map[string]string{
		"# nothing\n":        "has no faults",
		crash + "\nnonsense": "line 2",
		`{"at":"2h","kind":"crash","nodes":["a"]}`:             "must end within 1h",
		`{"at":"1s","kind":"skew","nodes":["a"],"pace":1e9}`:   "skew takes a factor",
		`{"at":"1s","kind":"link","nodes":["a"],"delay":"9h"}`: "at most 1h",
		`{"at":"1s","kind":"crsh","nodes":["a"]}`:              "did you mean crash?",
		"drop=1%\n\ndrop=2%":                                   "line 3: drop is given twice",
		"other.txt":                                            "two files of faults",
	} {
		require.NoError(t, os.WriteFile(path, []byte(contents), 0o600))
		_, _, err = added.WithFile()
		require.ErrorContains(t, err, want)
	}
	mixed := "\ufeff" + crash + "\r\ndrop=1%, hold=leader@commit # why\r\n"
	require.NoError(t, os.WriteFile(path, []byte(mixed), 0o600))
	all, faults, err := added.WithFile()
	require.NoError(t, err)
	require.Equal(t, "drop=1%,hold=leader@commit", all.String())
	require.Equal(t, "drop=1%,load=2s,hold=leader@commit", added.WithoutFile().String())
	require.Equal(t, Schedule{{At: time.Second, Kind: KindCrash, Nodes: []string{"a"}}}, faults)
}
