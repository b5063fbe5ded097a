package clerk

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft/internal/locktest"
	"6.824/raft/rsm/service"
)

const ms = time.Millisecond

// numbered returns n servers whose numbers are known to be 10 more than their indexes.
func numbered(n int) *Servers {
	s := New(make([]*labrpc.ClientEnd, n))
	for i := range n {
		s.answered(i, &service.Answer{Server: 10 + i}, 0, 0)
	}
	return s
}

// The estimate of a round trip falls at once, and rises slowly.
func TestTimeoutFollowsSmallRequests(t *testing.T) {
	s := numbered(1)
	require.Equal(t, minTimeout, s.timeout(0, 5))
	for _, step := range []struct{ took, want time.Duration }{
		{800 * ms, 800 * ms}, {1600 * ms, 900 * ms}, {600 * ms, 600 * ms},
	} {
		s.answered(0, &service.Answer{}, large-1, step.took)
		require.Equal(t, 2*step.want, s.timeout(0, 0))
	}
	for timeouts, want := range map[int]time.Duration{0: 2 * ms, 1: 4 * ms, 10: 2048 * ms,
		11: 2048 * ms} {
		require.Equal(t, 1200*ms+want, s.timeout(1000, timeouts))
	}
}

// A link counts as slower only after two large requests in a row, which did not overlap.
func TestTimeoutFollowsLargeRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := numbered(1)
		s.answered(0, &service.Answer{}, 0, ms)
		for i, step := range []struct{ perByte, overlap, want time.Duration }{
			{9000, 0, 1000}, {9000, 0, 5000}, {3000, 1, 5000}, {9000, 1, 5000}, {9000, 0, 4000},
			{2000, 0, 3000},
		} {
			took := ms + large*step.perByte
			s.lastEnded = time.Now()
			time.Sleep(took - step.overlap)
			s.answered(0, &service.Answer{}, large, took)
			require.Equal(t, []time.Duration{step.want, ms}, []time.Duration{s.perByte, s.rtt},
				"step %d", i)
			require.Equal(t, step.overlap == 0, s.lastEnded.Equal(time.Now()))
		}
	})
}

func TestOnlyUnknownVotersAreDialed(t *testing.T) {
	ends := make([]*labrpc.ClientEnd, 2, 3)
	s, dialed := New(ends), []int{}
	s.answered(1, &service.Answer{Server: 11}, 0, 0)
	s.learn([]int{12})
	require.Equal(t, 2, len(s.all()), "it can't dial")
	s.Follow(func(number int) *labrpc.ClientEnd {
		dialed = append(dialed, number)
		return map[int]*labrpc.ClientEnd{13: {}}[number]
	})
	s.learn([]int{11, 12, 13})
	s.learn([]int{13})
	require.Equal(t, []int{12, 13}, dialed)
	index, known := s.find(13)
	require.Equal(t, []any{2, true, 3}, []any{index, known, len(s.all())})
	require.Equal(t, []int{3, 3, 3}, []int{len(s.former), len(s.avoidUntil), len(s.inFlight)})
	require.Nil(t, ends[:3][2], "the caller's list has changed")
	require.Len(t, begunSearch(s, Request{}).calls.ends, 3, "a later request knows them")
}

func TestFormerServersAreSkipped(t *testing.T) {
	s := numbered(4)
	round := func(among candidates) (order []int) {
		for server := 3; len(order) < s.roundSize(4, among); order = append(order, server) {
			server = s.next(server, 4, among)
		}
		return order
	}
	s.markFormer([]int{11, 13, 99})
	s.markFormer(nil)
	require.Equal(t, []int{1, 3}, round(votersOnly))
	require.Equal(t, []int{0, 1, 2, 3}, round(formerServersToo))
	s.markFormer([]int{10, 12})
	require.Equal(t, []int{0, 2}, round(votersOnly))
	s.markFormer([]int{99})
	require.Len(t, round(votersOnly), 1)
}

func TestSilentServerIsAvoidedForTenTimesItsDelay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := numbered(3)
		s.setLeader(1)
		require.Equal(t, 1, s.first(true), "followers don't answer reads")
		s.answered(0, &service.Answer{Server: 10, Followers: true}, 0, 0)
		reads := func() []int { return []int{s.first(true), s.first(true), s.first(true)} }
		s.suspect(0, ms)
		s.suspect(2, 2*ms)
		require.Equal(t, 1, s.first(false))
		s.suspect(1, 3*ms)
		require.Equal(t, 2, s.first(false))
		time.Sleep(10*ms - 1)
		require.Equal(t, []int{2, 2, 2}, reads(), "if all are avoided, the leader")
		time.Sleep(time.Nanosecond)
		require.Equal(t, []int{0, 0, 0}, reads())
		time.Sleep(20 * ms)
		require.Equal(t, []int{1, 2, 0}, reads())
	})
}

func TestBytesInFlightAreBounded(t *testing.T) {
	s := numbered(2)
	require.True(t, s.reserve(0, maxInFlight-callSize-1))
	require.True(t, s.reserve(0, 0))
	require.False(t, s.reserve(0, 0))
	s.release(0, 0)
	require.Equal(t, maxInFlight-1, s.inFlight[0])
	require.True(t, s.reserve(1, maxInFlight-callSize))
	require.False(t, s.reserve(1, 0))
}

func TestNoCallBeginsWhileAReplyWaits(t *testing.T) {
	cs := begunSearch(numbered(2), Request{}).calls
	cs.done <- &call{}
	cs.start(t.Context(), 1, newCall[service.Answer]())
	require.Zero(t, cs.sent)
}

// A round has former servers only if no voter has answered, or none has led for long.
func TestWhenARoundIncludesFormerServers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := numbered(2)
		s.setLeader(2) // as if a concurrent request had just found a new member
		search := begunSearch(s, Request{})
		require.Equal(t, 1, search.target, "a server that the request knows")
		for _, earlier := range []int{0, 2} {
			search.skip(earlier)
			require.Equal(t, 1, search.target, "a late failure changes nothing")
		}
		for _, step := range []struct {
			wait     time.Duration
			answered bool
			want     candidates
		}{{0, false, formerServersToo}, {maxLeaderless, true, votersOnly},
			{1, true, formerServersToo}} {
			time.Sleep(step.wait)
			search.answered, search.attempts = step.answered, 2
			require.True(t, search.roundOver())
			search.beginRound()
			require.Equal(t, step.want, search.candidates)
			require.False(t, search.answered || search.roundOver())
		}
	})
}

// late is a context whose timer has not fired yet.
type late struct {
	context.Context
	deadline time.Time
}

func (c late) Deadline() (time.Time, bool) { return c.deadline, true }

func TestDeadlineCountsFromItsExactTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx := late{t.Context(), time.Now().Add(2 * ms)}
		require.NoError(t, Sleep(ctx, 2*ms-1))
		require.ErrorIs(t, Sleep(ctx, 1), context.DeadlineExceeded)
		canceled, cancel := context.WithCancel(t.Context())
		cancel()
		require.ErrorIs(t, Sleep(canceled, time.Hour), context.Canceled)
		for _, ctx := range []context.Context{ctx, canceled} {
			_, sent, err := Ask[service.Answer](ctx, numbered(1), Request{})
			require.Error(t, err)
			require.Zero(t, sent)
		}
	})
}

// Concurrent requests see each other's changes as a whole.
func TestCriticalSectionsHaveNoGaps(t *testing.T) {
	s := numbered(3)
	s.followerReads = true
	twice := func(f func() any) (a, b any) {
		locktest.Interrupt(&s.mu, func() { a = f() }, func() { b = f() })
		return a, b
	}
	s.inFlight[0] = maxInFlight - 1
	for _, f := range []func() any{
		func() any { return s.reserve(0, 0) },
		func() any { return s.first(true) },
	} {
		a, b := twice(f)
		if a == b {
			t.Errorf("both get %v", a)
		}
	}

	var size int
	locktest.Interrupt(&s.mu, func() { s.markFormer([]int{10, 11, 12}) },
		func() { size = s.roundSize(3, votersOnly) })
	require.Equal(t, 3, size)

	s.Follow(func(int) *labrpc.ClientEnd { return &labrpc.ClientEnd{} })
	s.lastReader = len(s.all()) - 1
	var next int
	locktest.Interrupt(&s.mu, func() { s.learn([]int{22}) }, func() { next = s.first(true) })
	require.Contains(t, []int{0, len(s.all()) - 1}, next)
}

func TestOnlyItsOwnSilenceMakesAClientLeaveItsLeader(t *testing.T) {
	for leader := range 4 {
		for silent := range 4 {
			s, want := numbered(4), leader
			if silent == leader {
				want = (leader + 1) % 4
			}
			s.setLeader(leader)
			s.suspect(silent, ms)
			require.Equal(t, want, s.first(false), "leader %d, silent %d", leader, silent)
		}
	}
}

// The second server to become unusable may be the new leader, so its earlier answer is void.
func TestFollowersAreAskedAgainAfterEachFailure(t *testing.T) {
	s, u := numbered(3), unusableServers{}
	u.add(0, labrpc.ErrBadType)
	u.answered(1, &service.Answer{Leader: 10})
	u.add(1, labrpc.ErrBadType)
	require.NoError(t, u.proof(s, 3))
	for leader, want := range map[int]error{-1: nil, 11: labrpc.ErrBadType, 12: nil} {
		u.answered(2, &service.Answer{Leader: leader})
		require.Equal(t, want, u.proof(s, 3), "leader %d", leader)
	}
}

// begunSearch returns a search as it is before its first call.
func begunSearch(s *Servers, q Request) leaderSearch {
	search := newLeaderSearch(s, q)
	search.begin()
	return search
}

// Another request may dial a new member at any time. A search that began before has no end for it.
func TestRefusalNamesALeaderThatAnotherRequestHasDialed(t *testing.T) {
	s := numbered(2)
	s.Follow(func(int) *labrpc.ClientEnd { return &labrpc.ClientEnd{} })
	search := begunSearch(s, Request{})
	s.learn([]int{10, 11, 12})

	search.refused(&call{server: 0, answer: &service.Answer{Server: 10, Leader: 12}})
	require.Equal(t, 2, search.target)
	require.Len(t, search.calls.ends, 3)
}

// The member may also be dialed while the refusal is handled. Whichever comes first, the search
// must have an end for the server that it chooses.
func TestRefusalNamesALeaderThatAnotherRequestIsDialing(t *testing.T) {
	const members = 500
	for range 100 {
		s := numbered(2)
		s.Follow(func(int) *labrpc.ClientEnd { return &labrpc.ClientEnd{} })
		var other sync.WaitGroup
		other.Go(func() {
			for i := range members {
				s.learn([]int{12 + i})
			}
		})
		for len(s.all()) < 2+members {
			search := begunSearch(s, Request{})
			next := 10 + search.known
			search.refused(&call{server: 0, answer: &service.Answer{Server: 10, Leader: next}})
			require.Less(t, search.target, len(search.calls.ends))
		}
		other.Wait()
	}
}
