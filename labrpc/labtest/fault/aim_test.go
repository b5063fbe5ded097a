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
		"drop=50%/2s": {whom: "*", every: 2 * s,
			strike: "for 1s link v dropRequest=0.5 dropReply=0.5"},
		"drop=50%@1s..2s": {whom: "*", at: s,
			strike: "for 1s link v dropRequest=0.5 dropReply=0.5"},
	} {
		var added, again Added
		require.NoError(t, added.Set(text), text)
		aim := added.Aims()[0]
		strike := aim.Against([]string{"v"}, []string{"o"}).String()[len("0.000000s "):]
		require.Equal(t, want, meaning{aim.Whom, aim.On, aim.Fault.At, aim.Every, strike}, text)
		require.NoError(t, again.Set(added.String()))
		require.Equal(t, added, again)
	}
}

func TestEachEffectMakesAValidFault(t *testing.T) {
	for _, e := range effects {
		var added Added
		require.NoError(t, added.Set(e.name+"=any/1s"))
		for _, others := range [][]string{nil, {"b"}} {
			strike := added.Aims()[0].Against([]string{"a"}, others)
			require.NoError(t, strike.Check(), e.name)
		}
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
	require.Empty(t, control.OnLinks())
	require.Equal(t, "drop=0%", control.String())

	require.NoError(t, other.Set("drop=0%,crash=1s"))
	require.Equal(t, Added{Crash: time.Second}, other)
}

func TestFileOfAddedFaults(t *testing.T) {
	path := filepath.Join(t.TempDir(), "my faults.jsonl")
	var added Added
	require.NoError(t, added.Set(path))
	require.Equal(t, "file="+path, added.String())
	_, err := added.Listed()
	require.ErrorIs(t, err, os.ErrNotExist)

	const crash = `{"at":"1s","kind":"crash","nodes":["a"]}`
	for contents, want := range map[string]string{
		"# nothing\n":        "has no faults",
		crash + "\nnonsense": "line 2",
		`{"at":"2h","kind":"crash","nodes":["a"]}`: "must end within 1h",
	} {
		require.NoError(t, os.WriteFile(path, []byte(contents), 0o600))
		_, err = added.Listed()
		require.ErrorContains(t, err, want)
	}
	require.NoError(t, os.WriteFile(path, []byte("\ufeff"+crash+"\r\n"), 0o600))
	faults, err := added.Listed()
	require.NoError(t, err)
	require.Equal(t, Schedule{{At: time.Second, Kind: KindCrash, Nodes: []string{"a"}}}, faults)
}
