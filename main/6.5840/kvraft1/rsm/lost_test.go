package rsm_test

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"6.5840/kvraft1/rsm"
	"6.5840/labgob"
)

// A service may pass on the result of Submit, and need not register a type that is not its own.
func TestLostCanBeSentInAReply(t *testing.T) {
	type reply struct{ Result any }
	var wire bytes.Buffer
	require.NoError(t, labgob.NewEncoder(&wire).Encode(reply{rsm.Lost{}}))
	var got reply
	require.NoError(t, labgob.NewDecoder(&wire).Decode(&got))
	require.Equal(t, reply{rsm.Lost{}}, got)
}
