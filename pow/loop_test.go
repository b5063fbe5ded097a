package pow

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/pow/consensus"
	"6.824/pow/internal/tasks"
)

// Within one event, the loop runs tasks itself until their costs exceed its allowance. One task
// runs at a time, those for blocks first, and each queue in order.
func TestWhereAndWhenTasksRun(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		n := r.n
		run := func(name string, queue tasks.Queue, cost int, then func()) {
			var where string
			n.tasks.Run(queue, cost, func() {
				if where = "on the loop"; !onTheLoop() {
					where = "outside"
					time.Sleep(time.Second)
				}
			}, func() {
				then()
				r.note(name, where)
			})
		}
		nothing := func() {}
		for range 2 {
			r.do(func() {
				run("first", tasks.Txs, tasks.Allowance-1, func() {
					run("nested", tasks.Txs, 1, nothing)
				})
				r.note("returned")
				run("over", tasks.Txs, 1, nothing)
				run("small", tasks.Txs, 0, nothing)
				run("large", tasks.Blocks, tasks.Allowance+1, nothing)
				run("full", tasks.Blocks, tasks.Allowance, nothing)
			})
			r.expect("first on the loop", "nested on the loop", "returned")
			r.expectAfter(time.Second, "over outside")
			r.expectAfter(time.Second, "large outside", "full on the loop", "small on the loop")
		}
	})
}

// The loop reads its mailbox again after a bounded number of unsolicited messages.
func TestOwnEventsOvertakeAFlood(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		handled := 0
		r.do(func() {
			for i := range 3*unsolicitedPerTurn + 1 {
				r.n.postUnsolicited(r.n.strangers, func() {
					if handled++; i == 0 {
						r.n.post(func() { r.note(fmt.Sprint(handled)) })
					}
				})
			}
		})
		r.expect(fmt.Sprint(unsolicitedPerTurn))
		require.Equal(r, 3*unsolicitedPerTurn+1, handled)
	})
}

func TestDateFollowsTheClock(t *testing.T) {
	onRig(t, Config{Ahead: -time.Minute}, func(r *rig) {
		r.sleep(time.Hour)
		var date int64
		r.do(func() { date = r.n.unixTime() })
		require.EqualValues(r, consensus.LabEpoch+59*60, date)
	})
}
