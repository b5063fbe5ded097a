package wording

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/fault"
)

// examples has each kind of fault, crash mode and field, as stored traces have them, with the
// sentence for the fault's start.
var examples = map[string]string{
	"partition a | b c":     "the network splits into {a} and {b, c}",
	"partition":             "the network is partitioned",
	"cut a → b,c":           "all messages from a to b and c are lost",
	"cut * → client/100001": "all messages to client/extra1 are lost",
	"isolate a b n":         "a, b and n are disconnected",
	"clients kv/*":          "clients are cut off from all kv servers",
	"hold a → client*":      "messages from a to all clients are held back",
	"unreliable":            "the network loses and delays some messages",
	"long-reordering":       "most replies arrive late and out of order",
	"quorum a b":            "the faults end for a and b, but not for the others",

	"link * dropRequest=0.3":               "30% of requests are dropped",
	"link * dropRequest=0.3 dropReply=0.3": "30% of messages are dropped",
	"link a → * dropReply=1":               "100% of replies from a are dropped",
	"link a duplicate=0.005":               "0.5% of messages to or from a are delivered twice",
	"link * delay=uniform(0s, 50ms)":       "messages are delayed by up to 50ms",
	"link * cut hold":                      "messages: 100% dropped, held back",
	"link * bandwidth=50000B/s queue=9":    "messages are limited to 50 kB/s with a queue of 9",

	"link * reorder=0.2 reorderBy=uniform(1s, 2s)": "20% of messages are late by 1s–2s",
	"link * delay=bimodal(constant(1ms), constant(1s), 0.01)": "messages are delayed by " +
		"about 1ms or sometimes 1s",

	"for 1.23456s crash a keep": "a crashes (for 1.23s)",
	"crash a b lose":            "a and b crash, losing unsynced writes",
	"crash a zeros":             "a crashes, and unsynced bytes turn to zeros",
	"restart a torn":            "a crashes and restarts, losing some unsynced bytes",
	"pause a":                   "a is paused",
	"skew a pace=1.25":          "time on a runs at 125% of its normal speed",

	"slowdisk a latency=exponential(5ms)": "disk writes on a are slow: 5ms on average",
	"slowdisk a rate=1048576B/s":          "disk writes on a are slow: 1.0 MB/s",
	"hangdisk a":                          "disk writes on a hang",
	"failwrites a n=-1":                   "all disk writes on a fail",
	"failwrites a n=1":                    "the next disk write on a fails",
	"failwrites a n=2":                    "the next 2 disk writes on a fail",
	"crashatwrite a":                      "a will crash during a disk write",
	"crashatwrite a keep n=3":             "a will crash 3 disk writes from now",

	"lie a → b n=4":            "messages from a to b may contain lies",
	"twin a":                   "a twin starts with the identity of a",
	"wipe a":                   "an operator restarts a on an empty disk",
	"backup a":                 "an operator makes a backup of a",
	"olddisk a":                "an operator restarts a from an old backup",
	"rot a n=7":                "a bit flips on the disk of a during a restart",
	"wrongdisk a from b":       "an operator restarts a on a copy of b's disk",
	"wrongpeers a peers=b,a":   "an operator restarts a with the wrong peers: b and a",
	"misroute * → b reaches a": "messages to b reach a instead",

	"stall a n=2 site=Start#2": "a goroutine of a is delayed at Start#2",
	"stalls n=20 longest=1s":   "goroutines are delayed by up to 1s, at 1 in 20 steps",
}

func TestRecordedFaultsOfEveryKindAreDescribed(t *testing.T) {
	kinds := map[string]bool{}
	for effect, want := range examples {
		notation := "1.500000s " + effect
		f, ok := ParseFault(notation)
		assert.True(t, ok, notation)
		assert.Equal(t, notation, f.String())
		assert.Equal(t, want, RecordedFault(notation).Start.String())
		kinds[f.Kind] = true
	}
	require.Equal(t, fault.Kinds(), slices.Sorted(maps.Keys(kinds)))
}

func TestEveryKindHasALabelAStartAndAnEnd(t *testing.T) {
	for _, kind := range fault.Kinds() {
		require.Contains(t, faultKinds, kind)
		text := Fault(fault.Fault{Kind: kind})
		for _, part := range []fmt.Stringer{text.Label, text.Start, text.End} {
			assert.NotEmpty(t, part.String(), kind)
			assert.NotContains(t, part.String(), "%!", kind)
		}
		assert.NotEqual(t, text.Start, text.End, kind)
	}
}

func TestOtherNotationsKeepTheirWords(t *testing.T) {
	for notation, want := range map[string]string{
		"":                         "",
		"the moon rises":           "the moon rises",
		"1s for 2s full disk at a": "full disk at a (for 2s)",
		"1s cut a ↔ the others":    "cut a ↔ the others",
		"1s skew a pace=fast":      "skew a pace=fast",
	} {
		assert.Equal(t, want, RecordedFault(notation).Start.String())
	}
	unknown := fault.Fault{At: time.Second, Kind: "flood", Nodes: []string{"a"}}
	require.Equal(t, "at 1.000s: flood a", ActiveFault(unknown).String())
}
