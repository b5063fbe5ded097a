package mr

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"6.824/mr/tasks"
)

// refusalOf returns why a worker with an app and an encoding gets no work, or "".
func (h *byHand) refusalOf(app, encoding string) string {
	var reply AskReply
	h.Ask(&AskArgs{Version: Version, Worker: app + encoding, App: app, Encoding: encoding, N: 1},
		&reply)
	require.Equal(h.t, reply.Err != "", reply.Order.Action == tasks.Exit)
	return reply.Err
}

func TestFirstWorkerFixesTheApp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newByHand(t, nil, true).mustStart()
		require.Empty(t, h.refusalOf("", ""))
		require.Contains(t, h.refusalOf("app", ""), `first worker had ""`)

		h.mustStart().complete(1) // the journal had no work of the first worker
		for range 2 {
			require.Contains(t, h.refusalOf("other", ""), `first worker had "app"`)
			require.Contains(t, h.refusalOf("", ""), `first worker had "app"`)
			require.Contains(t, h.refusalOf("app", "gbk"), "first worker had -encoding raw")
			h.mustStart()
		}
		h.requireCleanSuccess()
	})
}
