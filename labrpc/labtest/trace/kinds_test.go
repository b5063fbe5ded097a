package trace

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
)

func TestKindsAreThoseOfTheNetwork(t *testing.T) {
	for i, kind := range []string{KindSent, KindTampered, KindDuplicated, KindDropped, KindHeld,
		KindDelivered, KindReplied, KindReplyDropped, KindIgnored, KindReturned, KindFailed,
		"unknown"} {
		require.Equal(t, kind, (labrpc.Sent + labrpc.EventKind(i)).String())
	}
}

func TestFindingsAreValuesAlsoInOldTraces(t *testing.T) {
	var tr Trace
	words := contract.Say("%s votes", "a")
	for _, line := range [][]byte{
		AppendEvent(nil, &Event{Kind: Shown, Finding: "twice", Words: &words}),
		[]byte(`{"seq":1,"at":2,"kind":"shown","text":"found twice","state":"a votes"}`),
	} {
		require.NoError(t, tr.parseRecord(line))
		e := tr.Events[len(tr.Events)-1]
		require.Equal(t, []string{"twice", "a votes"}, []string{e.Finding, e.Words.String()})
	}
	require.Equal(t, words, *tr.Events[0].Words)
}
