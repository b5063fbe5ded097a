package rsm

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// convertResult stores a session's result, and reads it as the result of a later version.
func convertResult[Result, Old any](t *testing.T, old Old) (result Result, err error) {
	sessions := NewSessions[Old](0)
	require.NoError(t, sessions.Load(Session[Old]{ID: 1, Used: 1, Seq: 1, Last: old}))
	b, _, err := envelope(header{envelopeVersion, 1}, 0, sessions, 0)
	require.NoError(t, err)
	h, b, err := cutHeader(b)
	require.NoError(t, err)
	snap, err := decodeSnapshot[Old, Result](h.envelope, b)
	if err != nil {
		return result, err
	}
	return snap.Sessions[0].Last, nil
}

func TestOnlyFieldsOfAResultAreDropped(t *testing.T) {
	type before struct{ Kept, Retyped int }
	type after struct {
		Kept    int
		Retyped string
	}
	_, err := convertResult[after](t, time.Unix(1, 0))
	require.Error(t, err)
	_, err = convertResult[time.Time](t, before{1, 2})
	require.Error(t, err)
	list, err := convertResult[[]after](t, []*before{{1, 2}})
	require.NoError(t, err)
	require.Equal(t, []after{{Kept: 1}}, list)
}
