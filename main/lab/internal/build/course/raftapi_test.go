package course

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRaftWithAnotherAPI(t *testing.T) {
	const noMake = "it has no function Make"
	for code, want := range map[string]string{
		"func NewPeer(peers, me, applyCh int) {}":                 noMake,
		"func (rf *Raft) Make(peers, me, persister, ch int) {}":   noMake,
		"func Make(peers []int, me int, applyCh chan int) {}":     "4 parameters, not 3",
		"func Make(peers, me, persister, applyCh, config int) {}": "4 parameters, not 5",

		"func Make(peers, me, persister, applyCh int) {}":              "",
		"func Make(int, int, int, int) {}":                             "",
		"func Make(peers, me, persister, applyCh int, more ...int) {}": "",
		"var Make = NewPeer":                                           "",
	} {
		r := repoWith(t, "raft/more.go", code)
		ready, err := r.Write(t.TempDir(), Kit{ModulePath: "6.824", Dir: "../../../../.."}, "raft")
		require.NoError(t, err, code)
		if want == "" {
			require.Zero(t, ready.APIMismatch, code)
		} else {
			require.Contains(t, ready.APIMismatch.String(), want, code)
		}
	}
}

func TestOnlyRaftNeedsMake(t *testing.T) {
	r := repoWith(t, "kvraft/server.go", "")
	ready, err := r.Write(t.TempDir(), Kit{ModulePath: "6.824", Dir: "../../../../.."}, "kvraft")
	require.NoError(t, err)
	require.Zero(t, ready.APIMismatch)
}
