package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
)

// Servers that sleep for whole milliseconds never wake at one instant, not even those that have
// crashed and come back.
func TestLearnersServersWakeApart(t *testing.T) {
	const servers = 9
	remainders := map[int]string{}
	res, _ := runAs(t, Config{Learners: true}, func(w *World) {
		for i := range servers {
			m := w.AddMachine(fmt.Sprintf("raft/%d", i), func(p *Process) func() {
				at := time.Now().Nanosecond() % int(time.Millisecond)
				require.Contains(w, []string{"", p.Name()}, remainders[at])
				remainders[at] = p.Name()
				return nil
			})
			m.Start()
			w.Self().Sleep(time.Second)
			m.Crash(disk.Lose)
			m.Start()
		}
	})
	requireOK(t, res)
	require.Len(t, remainders, servers)
}

// A traced run of course code has a hook, and must fail at the same event as any other.
func TestHookDoesNotMoveAFailure(t *testing.T) {
	run := func(hooked bool) *Outcome {
		o, _ := runAs(t, Config{Learners: true}, func(w *World) {
			if hooked {
				w.Net().Hook(func(*labrpc.Message) labrpc.Verdict { return labrpc.Verdict{} })
			}
			w.OnEvent(func(e Event) {
				if e.Kind == "sent" {
					w.Violate("silence", "", "a request is sent")
				}
			})
			addEchoes(w, 1)
			time.AfterFunc(time.Microsecond, func() { w.Logf("meanwhile") })
			w.Dial("client", "echo/0").Call("Echo.Say", &EchoArgs{}, &EchoReply{})
		})
		return o
	}
	plain, traced := run(false), run(true)
	require.Equal(t, "silence", plain.Violation.Check)
	require.Equal(t, traced.Violation.At, plain.Violation.At)
	require.Equal(t, traced.Digest, plain.Digest)
}
