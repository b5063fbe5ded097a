package evidence

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
)

func TestAStallBesideAFrozenWorkerIsNoEvidence(t *testing.T) {
	run := &trace.Trace{Header: trace.Header{Suite: "mr"}, Events: []trace.Event{{
		Kind: trace.Shown, Node: "coordinator", Text: trace.Stalled,
		Words: new(contract.Verbatim("stalls in Ask"))}}}
	require.Len(t, FindInShrunk(run), 1)
	run.Events = append(run.Events, trace.Event{Kind: "pause", Node: "worker/0"})
	require.Empty(t, FindInShrunk(run))
}
