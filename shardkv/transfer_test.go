package shardkv

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/raft/rsm/service"
)

// withTransfer calls f with a transfer to group 3, and with a function that delivers a piece which
// the recipient does not take.
func withTransfer(t *testing.T, f func(r *rig, tr *transfer, repeat func())) {
	withRig(t, 1, func(r *rig) {
		r.leave()
		tr := r.kv.newTransfer(r.view(), 0)
		f(r, tr, func() {
			from := pieceOf(0, 1, 1).From
			next, err := tr.deliver(from)
			require.NoError(r, err)
			require.Equal(r, from, next)
		})
	})
}

// refuseInstalls makes the server 3/0 refuse all pieces.
func (r *rig) refuseInstalls(why service.Refusal) {
	r.refuse = func(request string) service.Refusal {
		return map[string]service.Refusal{"install at 3/0": why}[request]
	}
}

func (r *rig) answerInstalls(err Err) {
	r.install = func(*installArgs) installReply { return installReply{Err: err} }
}

func TestSizeOfPiecesAdaptsToTheLink(t *testing.T) {
	withTransfer(t, func(r *rig, tr *transfer, _ func()) {
		const roundTrip = time.Second
		for i, c := range []struct {
			beyond time.Duration
			size   int // in units of minPiece
		}{
			{0, 2}, {fastTransfer - 1, 4}, {fastTransfer, 4}, {slowTransfer, 4},
			{slowTransfer + 1, 2}, {time.Hour, 1}, {time.Hour, 1},
			{0, 2}, {0, 4}, {0, 8}, {0, 16}, {0, 16},
			{-slowTransfer - 1, 16}, {0, 8},
		} {
			tr.adaptSize(roundTrip + c.beyond)
			require.Equal(r, c.size*minPiece, tr.pieceSize(), "%v", i)
		}
	})
}

func TestPiecesShrinkUntilTheyFitIntoTheLog(t *testing.T) {
	withTransfer(t, func(r *rig, tr *transfer, repeat func()) {
		for size := minPiece / 2; size > 0; size /= 2 {
			r.refuseInstalls(service.TooLarge)
			require.Zero(r, took(repeat))
			require.Equal(r, size, tr.pieceSize())
			r.fail()
			_, err := tr.deliver(cursor{})
			require.NoError(r, err)
			require.Equal(r, size, tr.pieceSize(), "it has grown again")
		}
		r.refuseInstalls(service.TooLarge)
		require.Equal(r, pollInterval, took(repeat))
		require.Equal(r, []int{minPiece, maxPiece}, []int{tr.pieceSize(), tr.sizeLimit})
		require.Len(r, r.logs, 1)
	})
}

// However a recipient fails to take pieces, the sender pauses, and asks now and then where the
// recipient's servers are.
func TestRecipientIsLookedUpAfterRepeatedFailures(t *testing.T) {
	for name, c := range map[string]struct {
		refusal     service.Refusal
		tries, logs int
		took        time.Duration
	}{
		"not ready": {"", 50, 0, 50 * retryInterval},
		"refuses":   {service.BadOp, 2, 1, 2 * pollInterval},
		"no leader": {service.WrongLeader, 2, 0, 5 * time.Millisecond},
	} {
		withTransfer(t, func(r *rig, tr *transfer, repeat func()) {
			r.answerInstalls(errNotYet)
			r.refuseInstalls(c.refusal)
			r.moved = map[int][]string{3: {"new"}}
			require.InDelta(r, c.took, took(func() {
				for i := 0; tr.names[0] != "new"; i++ {
					require.Less(r, i, c.tries, name)
					repeat()
				}
			}), float64(time.Millisecond), name)
			repeat()
			require.Equal(r, append(slices.Repeat([]string{"install at 3/0"}, c.tries),
				"locate 3", "install at new"), r.asked(), name)
			require.Len(r, r.logs, c.logs, name)
		})
	}
}

func TestLookupWaitsLongerAfterEveryFourthFailure(t *testing.T) {
	withTransfer(t, func(r *rig, tr *transfer, _ func()) {
		r.moved = map[int][]string{3: nil}
		for range 4 {
			tr.lookUpServers()
		}
		r.refuse = r.hang
		for i := range 21 {
			require.Equal(r, lookupTimeout<<min(i/4, 4), took(tr.lookUpServers), "%v", i)
		}
		require.Equal(r, []string{"3/0"}, tr.names)
	})
}

func TestTransferEndsOnceItIsObsolete(t *testing.T) {
	for name, event := range map[string]func(*rig){
		"halted":   func(r *rig) { r.haltIf(true) },
		"deposed":  func(r *rig) { r.lead(r.follower, r.kv) },
		"moved on": func(r *rig) { r.place(3, Leaving) },
	} {
		for _, refusal := range []service.Refusal{"", service.WrongLeader} {
			withRig(t, 2, func(r *rig) {
				r.leave()
				r.answerInstalls(errNotYet)
				r.refuseInstalls(refusal)
				v, ended := r.view(), make(chan error, 1)
				go func() { ended <- r.kv.send(v, 0) }()
				r.sleep(time.Millisecond)
				require.Empty(r, ended)
				event(r)
				r.sleep(2 * retryInterval)
				require.Len(r, ended, 1, name)
				require.Equal(r, errObsolete, <-ended)
			})
		}
	}
}

func TestTransferEndsWithItsServer(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		r.leave()
		r.kv.stop()
		require.ErrorIs(r, r.kv.send(r.view(), 0), context.Canceled)
	})
}

// A sender whose copy is refused keeps it and tells the operator, unless the loss is accepted, or
// the sender is not sure that it speaks for its group.
func TestRefusedCopy(t *testing.T) {
	combinations(func(n []int) {
		withTransfer(t, func(r *rig, tr *transfer, _ func()) {
			excused, obsolete, unsure := n[0] > 0, n[1] == 1, n[1] == 2
			r.excuse(1 + n[0])
			if r.haltIf(obsolete); unsure {
				ended, cancel := context.WithCancel(tr.ctx)
				cancel()
				tr.ctx = ended
			}
			var next cursor
			var err error
			paused := took(func() { next, err = r.kv.guard.copyRefused(tr) })
			require.Equal(r, excused, next.End)
			require.Equal(r, map[bool]error{false: errOtherCopy}[excused], err)
			tells := !excused && !obsolete && !unsure
			noted := r.kv.guard.refusedAt.Load() == 2
			require.Equal(r, []bool{tells, tells, tells},
				[]bool{paused == reviewInterval, noted, len(r.logs) == 1}, "%v", n)
		})
	}, 3, 3)
	withRig(t, 1, func(r *rig) {
		r.leave()
		r.answerInstalls(errNotThisCopy)
		require.Equal(r, errOtherCopy, r.kv.send(r.view(), 0))
	})
}
