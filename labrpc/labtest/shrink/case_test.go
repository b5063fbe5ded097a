package shrink

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

func aCase() *Case {
	const ms = time.Millisecond
	return &Case{
		Suite: "toy", Scenario: "TestToy", Package: "./toy", Test: "TestAll/TestToy", Seed: 7,
		Check: "all ≤ is > well", Digest: "abc",
		Plan: sim.Plan{Nodes: 2, Until: 3 * time.Second, Played: true,
			Faults: fault.Schedule{{At: 200 * ms, For: 50 * ms, Kind: "pause",
				Nodes: []string{"toy/0"}},
				{At: 100 * ms, Kind: "unreliable"}},
			Ops: []sim.Operation{{At: 300 * ms, Op: "get"},
				{At: 100 * ms, Op: "put", Node: "toy/1",
					Arg: json.RawMessage(`{"value":"<x>"}`)}}},
	}
}

func TestCaseReadsAsLines(t *testing.T) {
	c := aCase()
	c.Comments = []string{"it may be edited"}
	var b bytes.Buffer
	_, err := c.WriteTo(&b)
	require.NoError(t, err)
	require.Equal(t, `# it may be edited
{"case":"toy/TestToy","package":"./toy","test":"TestAll/TestToy","seed":7,"check":"all ≤ is > well","played":true,"nodes":2,"until":"3s","digest":"abc"}
{"at":"100ms","kind":"unreliable"}
{"at":"100ms","op":"put","node":"toy/1","arg":{"value":"<x>"}}
{"at":"200ms","for":"50ms","kind":"pause","nodes":["toy/0"]}
{"at":"300ms","op":"get"}
`, b.String())
	text := b.String()
	read, err := Load(&b)
	require.NoError(t, err)
	b.Reset()
	read.Comments = c.Comments
	_, err = read.WriteTo(&b)
	require.NoError(t, err)
	require.Equal(t, text, b.String())
	require.Equal(t, c.Faults.Sorted(), read.Faults)
	require.Equal(t, 2, read.headerLine)

	driven := Case{Suite: "toy", Scenario: "TestToy", Check: "c"}
	b.Reset()
	_, err = driven.WriteTo(&b)
	require.NoError(t, err)
	read, err = Load(&b)
	require.NoError(t, err)
	require.False(t, read.Played)
	require.Zero(t, read.Until)
}

func TestCasesThatAreNone(t *testing.T) {
	const head = `{"case":"toy/TestToy","seed":1,"check":"c","played":true,"until":"1s"}`
	for text, want := range map[string]string{
		"":               "line 1: there is no line",
		"# only\n\n# c":  "line 4: there is no line",
		"{":              "line 1: not JSON",
		`{"case":"toy"}`: `line 1: the first line must be {"case":"suite/scenario",…}, not "toy"`,
		`{"case":"a/b"}`: `line 1: "check" is missing`,
		`{"case":"a/b","check":"c","played":true}`:         `line 1: a case that is "played" needs "until"`,
		`{"case":"a/b","check":"c","until":"soon"}`:        `line 1: "until" must be a time such as "2.5s", not "soon"`,
		`{"case":"a/b","check":"c","nodes":-1}`:            `line 1: "nodes" can't be negative`,
		`{"case":"a/b","check":"c","sizes":{"a":1,"b":0}}`: `line 1: "sizes": "b" must be at least 1, not 0`,
		`{"case":"a/b","check":"c","seeed":1}`:             `line 1: unknown field "seeed"`,
		`{"at":"1s","kind":"pause","nodes":["a"]}`:         `line 1: unknown field "at"`,
		"# x\n" + head + "\n" +
			head: "line 3: a file holds one case",
		head + "\n\n" +
			`{"at":"1s","kind":"paws"}`: `line 3: there is no kind "paws" of faults`,
		head + "\n" +
			`{"at":"1s","kind":"pause"}`: `line 2: a pause needs "nodes"`,
		head + "\n" +
			`{"at":"-1s","op":"put"}`: `line 2: "at" must be a time`,
		head + "\n" +
			`{"at":"1s","op":""}`: `line 2: an operation needs "op"`,
		head + "\n" +
			`{"at":"1s","op":"put","whom":"n"}`: `line 2: unknown field "whom"`,
		`{"case":"a/b","check":"c",` +
			`"whole":true,"nodes":1}`: `takes its settings from its seed`,
		`{"case":"a/b","check":"c","whole":true}` +
			"\n{}": `line 2: a case that is "whole" has no`,
		head + "\nnonsense": "line 2: not JSON",
		`{"case":"a/b","check":"c"}` + "\n" +
			`{"at":"1s","op":"put"}`: `line 2: only a case that is "played" has operations`,
		head + "\n" + `{"at":"1s","op":"put"}` + "\n" +
			`{"at":1,"op":"p"}`: "line 3: at can't be a number",
	} {
		_, err := Load(strings.NewReader(text))
		require.ErrorContains(t, err, want, text)
		require.NotContains(t, err.Error(), "\n")
	}
	path := filepath.Join(t.TempDir(), "x.case")
	require.NoError(t, os.WriteFile(path, []byte(head+"\n{}"), 0o644))
	_, err := LoadFile(path)
	require.ErrorContains(t, err, path+": line 2: ")
	_, err = LoadFile(path + "x")
	require.ErrorContains(t, err, path+"x")
}

func TestWithoutNames(t *testing.T) {
	s := fault.Schedule{
		{Kind: "pause", Nodes: []string{"a", "b"}}, {Kind: "pause", Nodes: []string{"b"}},
		{Kind: "cut", From: []string{"a"}, To: []string{"b"}},
		{Kind: "partition", Groups: [][]string{{"a"}, {"b"}}},
		{Kind: "partition", Groups: [][]string{{"a"}, {"b", "c"}}}, {Kind: "unreliable"},
	}
	require.Equal(t, fault.Schedule{
		{Kind: "pause", Nodes: []string{"a"}},
		{Kind: "partition", Groups: [][]string{{"a"}, {"c"}}}, {Kind: "unreliable"},
	}.String(), removeFromFaults(s, func(n string) bool { return n == "b" }).String())
}

func TestCaseKeepsThePartsThatItDoesWithout(t *testing.T) {
	c := &Case{Suite: "raft", Scenario: "TestOne", Check: "a rule",
		Without: []contract.Part{contract.Log, contract.Snapshots}}
	var text strings.Builder
	_, err := c.WriteTo(&text)
	require.NoError(t, err)
	again, err := Load(strings.NewReader(text.String()))
	require.NoError(t, err)
	require.Equal(t, c.Without, again.Without)
	_, err = Load(strings.NewReader(strings.Replace(text.String(), "log", "log,snapshots", 1)))
	require.ErrorContains(t, err, "takes one of")
}
