//go:build race

package labgob_test

import (
	"os"
	"os/exec"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labgob"
)

// racy is what its owner changes while it is being encoded or decoded.
type racy struct {
	Term  int
	Log   []entryState
	Data  []byte
	Peer  *entryState
	Votes [2]vote
	Keys  []valMethod // which encode themselves
	hidden
	guard int
}

type entryState struct {
	Command any
	Done    bool
}

type vote struct {
	Term  int
	guard int
}

type hidden struct{ Promoted int }

func newRacy() *racy {
	return &racy{Term: 1, Log: make([]entryState, 2), Data: make([]byte, 8), Peer: &entryState{},
		Votes: [2]vote{{Term: 1}, {Term: 1}},
		Keys:  []valMethod{{"k"}, {"l"}}}
}

// The race detector must see what the codec accesses by unsafe pointers. Each case is a mistake
// of the caller, in a process of its own, since the report makes that one fail.
func TestRacesWithTheCodecAreFound(t *testing.T) {
	codec, promoted := codecFor[racy](t), codecFor[struct{ Promoted int }](t)
	sent := newRacy()
	sent.Log[1].Done, sent.Peer.Done = true, true
	message := appendTo(t, codec, sent)
	five := appendTo(t, promoted, struct{ Promoted int }{5})

	v := newRacy()
	encode := func() { _, _ = codec.Append(nil, v) }
	decode := func() { _ = codec.Decode(message, v) }

	// The changes don't read v itself, except for its fields.
	log, data, peer, keys := v.Log, v.Data, v.Peer, v.Keys
	field := func() { v.Term++ }
	element := func() { log[1].Done = true }
	someBytes := func() { data[3]++ }
	pointee := func() { peer.Done = true }
	method := func() { keys[1].s = "m" }
	partOfArray := func() { v.Votes[1].Term++ }
	unexported := func() { v.guard, v.Votes[1].guard = 1, 1 }
	// The detector remembers four accesses per eight bytes. Append may write more single bytes.
	allBytes := func() { copy(data, "12345678") }
	reuse := func() { copy(message, make([]byte, len(message))) }

	mistakes := map[string]struct {
		change, use func()
		race        bool
	}{
		"encode/field":      {field, encode, true},
		"encode/element":    {element, encode, true},
		"encode/bytes":      {someBytes, encode, true},
		"encode/pointee":    {pointee, encode, true},
		"encode/array":      {partOfArray, encode, true},
		"encode/method":     {method, encode, true},
		"encode/unexported": {unexported, encode, false},
		"decode/field":      {field, decode, true},
		"decode/element":    {element, decode, true},
		"decode/bytes":      {someBytes, decode, true},
		"decode/pointee":    {pointee, decode, true},
		"decode/array":      {partOfArray, decode, true},
		"decode/method":     {method, decode, true},
		"decode/unexported": {unexported, decode, false},
		"decode/promoted": {func() { v.Promoted++ }, func() { _ = promoted.Decode(five, v) },
			true},
		"buffer/append":    {allBytes, func() { _, _ = codec.Append(data[:0], sent) }, true},
		"buffer/decode":    {reuse, func() { _ = codec.Decode(message, new(racy)) }, true},
		"buffer/unmarshal": {reuse, func() { _ = labgob.Unmarshal(message, new(racy)) }, true},
		"buffer/sum":       {reuse, func() { codec.Sum(message) }, true},
	}
	if m, ok := mistakes[os.Getenv("LABGOB_MISTAKE")]; ok {
		var changed sync.WaitGroup
		changed.Go(m.change)
		m.use()
		changed.Wait()
		return
	}
	for name, m := range mistakes {
		t.Run(name, func(t *testing.T) {
			cmd := exec.Command(os.Args[0], "-test.run=^TestRacesWithTheCodecAreFound$")
			// One core: the detector can miss two accesses in the very same instant.
			cmd.Env = append(os.Environ(), "LABGOB_MISTAKE="+name, "GORACE=atexit_sleep_ms=0",
				"GOMAXPROCS=1")
			out, err := cmd.CombinedOutput()
			if !m.race {
				require.NoError(t, err, "%s", out)
				return
			}
			require.Error(t, err)
			require.Contains(t, string(out), "DATA RACE")
		})
	}
}
