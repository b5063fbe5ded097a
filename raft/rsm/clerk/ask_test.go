package clerk_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
)

// Fake is a server with configurable answers.
type Fake struct {
	f *fakes
	i int
}

// Reply is the reply of Do.
type Reply struct {
	Content string
	Extra   any
	service.Answer
}

// otherBuild stands for the answer of a server whose types differ from the client's. The client
// gets labrpc.ErrBadType.
var otherBuild = service.Answer{Reason: "other build"}

// Do returns a number of bytes.
func (s *Fake) Do(args *Args, reply *Reply) {
	reply.Answer = s.f.called(s.i)
	if reply.Reason == otherBuild.Reason {
		reply.Extra = func() {}
	}
	if reply.Refusal == "" {
		reply.Content = string(make([]byte, args.Want))
	}
}

// Args are the arguments of Do.
type Args struct {
	Content string
	Want    int
}

// fakes is a group of such servers, and their client.
type fakes struct {
	net     *labrpc.Network
	servers *clerk.Servers

	mu     sync.Mutex
	answer func(server int) service.Answer
	calls  []int // the servers that were called
}

// withFakes calls f in virtual time. Each message takes a millisecond.
func withFakes(t *testing.T, n int, f func(*fakes)) {
	synctest.Test(t, func(*testing.T) {
		net := labrpc.NewNetwork(labrpc.Options{Settle: synctest.Wait})
		defer time.Sleep(5 * time.Minute) // let handlers end
		defer net.Cleanup()
		net.SetDefault(labrpc.Conditions{Delay: labrpc.Constant(time.Millisecond)})
		fs := &fakes{net: net}
		var ends []*labrpc.ClientEnd
		for i := range n {
			s := labrpc.MakeServer()
			s.AddService(labrpc.MakeService(&Fake{fs, i}))
			net.AddServer(fmt.Sprint(i), s)
			// The client's order differs from the servers'.
			ends = append(ends, net.Dial("client", fmt.Sprint((i+2)%n)))
		}
		fs.servers = clerk.New(ends)
		f(fs)
	})
}

func (f *fakes) called(server int) service.Answer {
	f.mu.Lock()
	f.calls = append(f.calls, server)
	answer := f.answer
	f.mu.Unlock()
	a := answer(server)
	a.Server = server
	return a
}

// leads makes the servers answer as if one of them were the leader.
func (f *fakes) leads(leader int) {
	f.answers(func(server int) service.Answer {
		if server == leader {
			return service.Answer{Leader: leader}
		}
		return service.Answer{Refusal: service.WrongLeader, Leader: leader}
	})
}

func (f *fakes) answers(answer func(server int) service.Answer) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.answer = answer
}

// since returns the servers that were called since the last time.
func (f *fakes) since() []int {
	f.mu.Lock()
	defer f.mu.Unlock()
	defer func() { f.calls = nil }()
	return f.calls
}

// ask requests want bytes, with an argument of size bytes.
func (f *fakes) ask(size, want int, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	args := &Args{Content: string(make([]byte, size)), Want: want}
	reply, _, err := clerk.Ask[Reply](ctx, f.servers,
		clerk.Request{Method: "Fake.Do", Args: args, Size: size})
	if err == nil && len(reply.Content) != want {
		return fmt.Errorf("%d bytes, not %d", len(reply.Content), want)
	}
	return err
}

// count returns the number of calls to a server.
func count(calls []int, server int) int {
	return len(slices.DeleteFunc(slices.Clone(calls), func(i int) bool { return i != server }))
}

func TestAskRemembersTheLeader(t *testing.T) {
	withFakes(t, 5, func(f *fakes) {
		f.leads(1)
		require.NoError(t, f.ask(0, 0, time.Second))
		f.since()
		for range 10 {
			require.NoError(t, f.ask(0, 0, time.Second))
		}
		require.Equal(t, slices.Repeat([]int{1}, 10), f.since())
	})
}

// If followers answer reads, each server gets its share, and writes still go to the leader. A
// silent server delays few reads.
func TestAskSpreadsReads(t *testing.T) {
	withFakes(t, 3, func(f *fakes) {
		silent := -1
		f.answers(func(server int) service.Answer {
			if server == silent {
				time.Sleep(time.Minute)
			}
			return service.Answer{Leader: 2, Followers: true}
		})
		read := func() time.Duration {
			began := time.Now()
			_, _, err := clerk.Ask[Reply](context.Background(), f.servers,
				clerk.Request{Method: "Fake.Do", Args: &Args{}, Read: true})
			require.NoError(t, err)
			return time.Since(began)
		}
		require.NoError(t, f.ask(0, 0, time.Second))
		f.since()
		for range 9 {
			read()
			require.NoError(t, f.ask(0, 0, time.Second))
		}
		calls := f.since()
		require.Equal(t, []int{12, 3, 3}, []int{count(calls, 2), count(calls, 1), count(calls, 0)})

		silent = 1
		slow := 0
		for began := time.Now(); time.Since(began) < 9*time.Second; {
			if read() > 10*time.Millisecond {
				slow++
			}
		}
		require.Equal(t, 1, slow)
	})
}

func TestAskFollowsHints(t *testing.T) {
	withFakes(t, 5, func(f *fakes) {
		f.leads(-1)
		// The client learns the number of each server.
		require.ErrorIs(t, f.ask(0, 0, 50*time.Millisecond), context.DeadlineExceeded)
		f.leads(0)
		require.NoError(t, f.ask(0, 0, time.Second))
		for _, leader := range []int{3, 1, 4} {
			f.leads(leader)
			f.since()
			began := time.Now()
			require.NoError(t, f.ask(0, 0, time.Second))
			require.Len(t, f.since(), 2, "the old leader, and the one that it names")
			require.LessOrEqual(t, time.Since(began), 5*time.Millisecond)
		}
	})
}

func TestAskNeverSpins(t *testing.T) {
	withFakes(t, 3, func(f *fakes) {
		f.leads(-1)
		require.ErrorIs(t, f.ask(0, 0, 10*time.Second), context.DeadlineExceeded)
		require.Less(t, len(f.since()), 3*120, "three calls every 100 ms")
	})
	withFakes(t, 2, func(f *fakes) { // not even if two servers take each other for the leader
		f.answers(func(server int) service.Answer {
			return service.Answer{Refusal: service.WrongLeader, Leader: 1 - server}
		})
		require.ErrorIs(t, f.ask(0, 0, 10*time.Second), context.DeadlineExceeded)
		require.Less(t, len(f.since()), 2*120)
	})
}

func TestAskWaitsForABusyLeader(t *testing.T) {
	withFakes(t, 3, func(f *fakes) {
		busy := 3
		f.answers(func(server int) service.Answer {
			if busy--; busy >= 0 {
				return service.Answer{Refusal: service.Busy, Leader: server}
			}
			return service.Answer{Leader: server}
		})
		require.NoError(t, f.ask(0, 0, time.Second))
		require.Equal(t, []int{2, 2, 2, 2}, f.since())
	})
}

// A follower that gets no entries, or applies none, stays full of the reads that wait for them,
// while the other servers may be well.
func TestAskLeavesABusyFollower(t *testing.T) {
	const leader, follower = 1, 2 // The client calls the follower first.
	namingAsLeader := func(named int) func(server int) service.Answer {
		return func(server int) service.Answer {
			switch server {
			case leader:
				return service.Answer{Leader: leader}
			case follower:
				return service.Answer{Refusal: service.Busy, Leader: named}
			}
			return service.Answer{Refusal: service.WrongLeader, Leader: leader}
		}
	}
	for _, named := range []int{leader, -1} {
		withFakes(t, 3, func(f *fakes) {
			f.answers(namingAsLeader(named))
			require.NoError(t, f.ask(0, 0, 2*time.Second))
			require.Equal(t, []int{follower, 0, leader}, slices.Compact(f.since()))
		})
		// Requests with short deadlines must not all expire at the follower.
		withFakes(t, 3, func(f *fakes) {
			f.answers(namingAsLeader(named))
			require.ErrorIs(t, f.ask(0, 0, 100*time.Millisecond), rsm.ErrBusy)
			require.NoError(t, f.ask(0, 0, 100*time.Millisecond))
		})
	}
}

// The time that a read has spent in an outage is not held against a follower that is busy after it.
func TestBusyFollowerGetsReadsAgainSoon(t *testing.T) {
	withFakes(t, 3, func(f *fakes) {
		read := func() error {
			_, _, err := clerk.Ask[Reply](context.Background(), f.servers,
				clerk.Request{Method: "Fake.Do", Args: &Args{}, Read: true})
			return err
		}
		outageEnds := time.Now().Add(30 * time.Second)
		busy := -1 // the first server to be called after the outage
		f.answers(func(server int) service.Answer {
			a := service.Answer{Leader: -1, Followers: true}
			switch {
			case time.Now().Before(outageEnds):
				a.Refusal = service.WrongLeader
			case busy < 0:
				a.Refusal, busy = service.Busy, server
			}
			return a
		})
		require.NoError(t, read())

		time.Sleep(11 * time.Second)
		f.since()
		for range 3 {
			require.NoError(t, read())
		}
		require.Contains(t, f.since(), busy)
	})
}

// A busy leader is the only server that can help, however long it stays busy.
func TestAskStaysWithABusyLeader(t *testing.T) {
	withFakes(t, 3, func(f *fakes) {
		f.answers(func(server int) service.Answer {
			return service.Answer{Refusal: service.Busy, Leader: server}
		})
		for range 2 {
			require.ErrorIs(t, f.ask(0, 0, 5*time.Second), rsm.ErrBusy)
		}
		require.Equal(t, []int{2}, slices.Compact(f.since()))
	})
}

// A server that does not answer is soon given up, and is called only once, however long it takes.
func TestAskLeavesASilentServer(t *testing.T) {
	withFakes(t, 3, func(f *fakes) {
		f.leads(2)
		require.NoError(t, f.ask(0, 0, time.Second))
		f.since()
		f.answers(func(server int) service.Answer {
			if server == 2 {
				time.Sleep(time.Minute)
			}
			return service.Answer{Refusal: service.WrongLeader, Leader: 2}
		})
		require.ErrorIs(t, f.ask(0, 0, 30*time.Second), context.DeadlineExceeded)
		calls := f.since()
		require.Equal(t, 1, count(calls, 2))
		require.Less(t, len(calls), 30, "the others name it as leader, so the client backs off")

		f.leads(0)
		began := time.Now()
		require.NoError(t, f.ask(0, 0, time.Minute))
		require.Less(t, time.Since(began), 1100*time.Millisecond)
	})
	withFakes(t, 3, func(f *fakes) { // it was only slow
		f.answers(func(server int) service.Answer {
			time.Sleep(20 * time.Second)
			return service.Answer{}
		})
		require.NoError(t, f.ask(0, 0, 21*time.Second))
		require.Len(t, f.since(), 3)
	})
}

// A server that hangs delays only one request, even if all deadlines are shorter than the timeout.
func TestAskWithShortDeadlines(t *testing.T) {
	withFakes(t, 3, func(f *fakes) {
		f.leads(2)
		require.NoError(t, f.ask(0, 0, time.Second))
		f.answers(func(server int) service.Answer {
			if server == 2 {
				time.Sleep(time.Minute)
			}
			if server == 0 {
				return service.Answer{Leader: 0}
			}
			return service.Answer{Refusal: service.WrongLeader, Leader: 0}
		})
		require.ErrorIs(t, f.ask(0, 0, 100*time.Millisecond), context.DeadlineExceeded)
		for range 3 {
			require.NoError(t, f.ask(0, 0, 100*time.Millisecond))
		}
	})
}

// The memory of abandoned requests is bounded, even if no server ever answers.
func TestAskWhenAllHang(t *testing.T) {
	const size = 4 << 20
	withFakes(t, 3, func(f *fakes) {
		f.answers(func(server int) service.Answer {
			time.Sleep(time.Minute)
			return service.Answer{Leader: server}
		})
		for range 60 {
			require.ErrorIs(t, f.ask(size, 0, 50*time.Millisecond), context.DeadlineExceeded)
		}
		calls := f.since()
		for server := range 3 {
			require.LessOrEqual(t, count(calls, server), 64<<20/size)
		}
		time.Sleep(time.Minute)
		require.NoError(t, f.ask(size, 0, 2*time.Minute), "the servers answer again")
	})
}

// A large request arrives in the time that the link needs, and is sent to the leader once.
func TestAskOverThinLinks(t *testing.T) {
	const large = 4 << 20
	for _, rate := range []int{8 << 20, 4 << 20, 1 << 20, 256 << 10, 64 << 10} {
		for _, size := range []struct{ up, down int }{{large, 0}, {0, large}} {
			withFakes(t, 3, func(f *fakes) {
				f.leads(2)
				require.NoError(t, f.ask(0, 0, time.Second))
				f.since()
				f.net.SetDefault(labrpc.Conditions{Delay: labrpc.Constant(time.Millisecond),
					Bandwidth: rate})
				before, began := f.net.GetTotalBytes(), time.Now()
				ideal := time.Duration(large/rate) * time.Second
				require.NoError(t, f.ask(size.up, size.down, time.Hour))
				require.Less(t, time.Since(began), ideal+ideal/10+time.Second)
				sent := float64(f.net.GetTotalBytes()-before) / large
				t.Logf("%5d KB/s, %v: %v, %.1f times", rate>>10, size, time.Since(began), sent)
				require.Equal(t, 1, count(f.since(), 2))
				if rate >= 1<<20 || size.up == 0 {
					require.Less(t, sent, 1.1)
				}
				require.Less(t, sent, 3.1, "one copy per server")
			})
		}
	}
}

// After an outage that delayed large requests, the client does not wait longer for a silent
// server.
func TestAskAfterAnOutage(t *testing.T) {
	const large = 1 << 20
	withFakes(t, 3, func(f *fakes) {
		f.answers(func(int) service.Answer {
			time.Sleep(30 * time.Second)
			return service.Answer{Leader: 2}
		})
		var delayed sync.WaitGroup
		for range 10 {
			delayed.Go(func() { require.NoError(t, f.ask(large, 0, time.Minute)) })
		}
		delayed.Wait()
		f.leads(2)
		require.NoError(t, f.ask(0, 0, time.Minute))
		f.answers(func(server int) service.Answer {
			if server == 2 {
				time.Sleep(4 * time.Minute)
			}
			return service.Answer{Leader: server}
		})
		began := time.Now()
		require.NoError(t, f.ask(large, 0, time.Hour))
		require.Less(t, time.Since(began), 5*time.Second)
	})
}

func TestAskNobody(t *testing.T) {
	_, sent, err := clerk.Ask[Reply](t.Context(), clerk.New(nil),
		clerk.Request{Method: "Fake.Do", Args: &Args{}})
	require.ErrorIs(t, err, clerk.ErrNoServers)
	require.Zero(t, sent)
}

func TestAskGivesUp(t *testing.T) {
	withFakes(t, 3, func(f *fakes) {
		f.leads(-1)
		rounds := 0
		q := clerk.Request{Method: "Fake.Do", Args: &Args{}, GiveUp: func() bool {
			rounds++
			return rounds == 2
		}}
		_, sent, err := clerk.Ask[Reply](context.Background(), f.servers, q)
		require.ErrorIs(t, err, clerk.ErrNoAnswer)
		require.Equal(t, 6, sent)
		f.net.Cleanup()
		require.ErrorIs(t, f.ask(0, 0, time.Minute), labrpc.ErrClosed, "the network is closed")
	})
}

// Servers that were replaced are asked only if none of the others answers.
func TestAskLeavesFormerServers(t *testing.T) {
	const n = 33
	withFakes(t, n, func(f *fakes) {
		for i := range n { // the client learns who is who
			f.leads(i)
			require.NoError(t, f.ask(0, 0, time.Minute))
		}
		leader := n - 1
		f.answers(func(server int) service.Answer {
			a := service.Answer{Leader: leader, Voters: []int{n - 3, n - 2, n - 1}}
			if server != leader {
				a.Refusal = service.WrongLeader
			}
			return a
		})
		require.NoError(t, f.ask(0, 0, time.Minute))
		for i := range n - 3 {
			f.net.SetLink("client", fmt.Sprint(i), labrpc.Conditions{Hold: true})
		}
		f.net.DeleteServer(fmt.Sprint(leader))
		leader--
		began := time.Now()
		require.NoError(t, f.ask(0, 0, time.Minute))
		require.Less(t, time.Since(began), 2*time.Second)

		for i := range n {
			f.net.SetLink("client", fmt.Sprint(i), labrpc.Conditions{Hold: i != 7})
		}
		f.leads(7)
		require.NoError(t, f.ask(0, 0, time.Minute))
	})
}

// Server 0 was the only voter, and has been replaced by former servers, of which 1 is down. No
// request lasts long enough to turn to former servers by itself.
func TestShortRequestsFindFormerServersThatHaveReturned(t *testing.T) {
	withFakes(t, 4, func(f *fakes) {
		for i := range 4 { // the client learns who is who
			f.leads(3 - i)
			require.NoError(t, f.ask(0, 0, time.Minute))
		}
		f.answers(func(int) service.Answer { return service.Answer{Voters: []int{0}} })
		require.NoError(t, f.ask(0, 0, time.Minute))

		f.answers(func(server int) service.Answer {
			a := service.Answer{Leader: -1, Voters: []int{1, 2, 3}}
			if server != 2 {
				a.Refusal = service.WrongLeader
			}
			return a
		})
		f.net.SetLink("client", "1", labrpc.Conditions{Hold: true})
		for range 2 {
			f.ask(0, 0, time.Second/2)
		}
		require.NoError(t, f.ask(0, 0, time.Second/2))
	})
}

func TestTooLargeIsNoRefusalWhileACallIsUnanswered(t *testing.T) {
	withFakes(t, 3, func(f *fakes) {
		var slow atomic.Bool
		f.answers(func(int) service.Answer {
			if slow.Swap(false) {
				time.Sleep(time.Minute)
			}
			return service.Answer{Refusal: service.TooLarge}
		})
		require.ErrorIs(t, f.ask(0, 0, time.Hour), clerk.ErrRefused)
		slow.Store(true)
		err := f.ask(0, 0, time.Hour)
		require.ErrorIs(t, err, rsm.ErrTooLarge)
		require.NotErrorIs(t, err, clerk.ErrRefused)
	})
}

func TestAskGoesStraightToALeaderThatHasJustJoined(t *testing.T) {
	withFakes(t, 4, func(f *fakes) {
		dial := func(number int) *labrpc.ClientEnd { return f.net.Dial("c", fmt.Sprint(number)) }
		f.servers = clerk.New([]*labrpc.ClientEnd{dial(0), dial(1), dial(2)})
		f.servers.Follow(dial)
		f.answers(func(server int) service.Answer {
			a := service.Answer{Leader: 3, Voters: []int{3}}
			if server != a.Leader {
				a.Refusal = service.WrongLeader
			}
			return a
		})
		_, sent, err := clerk.Ask[Reply](context.Background(), f.servers,
			clerk.Request{Method: "Fake.Do", Args: &Args{}})
		require.NoError(t, err)
		require.Equal(t, []int{0, 3}, f.since())
		require.Equal(t, 2, sent, "any call may have been executed, so all count")
	})
}

// Each round asks each server once. The pause between rounds doubles, up to a limit.
func TestRoundsAndPauses(t *testing.T) {
	for name, answer := range map[string]func(server int) service.Answer{
		"no leader": func(int) service.Answer {
			return service.Answer{Refusal: service.WrongLeader, Leader: -1}
		},
		"itself": func(i int) service.Answer {
			return service.Answer{Refusal: service.WrongLeader, Leader: i}
		},
		"busy": func(int) service.Answer { return service.Answer{Refusal: service.Busy} },
	} {
		withFakes(t, 3, func(f *fakes) {
			f.answers(answer)
			order := map[bool][]int{false: {2, 0, 1}, true: {2}}[name == "busy"]
			pauses, last := []time.Duration{0, 5, 10, 20, 40, 80, 100, 100}, time.Now()
			_, err := f.askWith(context.Background(), func() bool {
				require.Equal(t, order, f.since(), name)
				took := time.Since(last).Round(time.Millisecond) / time.Millisecond
				require.Equal(t, pauses[0]+2*time.Duration(len(order)), took, name)
				pauses, last = pauses[1:], time.Now()
				return len(pauses) == 0
			})
			require.ErrorIs(t, err, clerk.ErrNoAnswer)
		})
	}
}

// A reply that is a follower's proves no leader, and only a leader's list of voters is believed.
func TestWhatAReplyTeachesTheNextRequest(t *testing.T) {
	for _, read := range []bool{false, true} {
		for _, followers := range []bool{false, true} {
			withFakes(t, 3, func(f *fakes) {
				f.answers(func(server int) service.Answer {
					a := service.Answer{Leader: -1, Followers: followers, Voters: []int{0, 1}}
					if server != 1 {
						a.Refusal, a.Voters = service.WrongLeader, []int{2}
					}
					return a
				})
				_, _, err := clerk.Ask[Reply](context.Background(), f.servers,
					clerk.Request{Method: "Fake.Do", Args: &Args{}, Read: read})
				require.NoError(t, err)
				f.leads(-1)
				f.since()
				rounds := 0
				_, _ = f.askWith(context.Background(), func() bool {
					rounds++
					return rounds == 2
				})
				want := []int{1, 0, 1, 0}
				if read && followers {
					want[0] = 2
				}
				require.Equal(t, want, f.since())
			})
		}
	}
}

func TestAskFindsNewMembersThatHaveNoLeaderYet(t *testing.T) {
	withFakes(t, 2, func(f *fakes) {
		dial := func(number int) *labrpc.ClientEnd { return f.net.Dial("c", fmt.Sprint(number)) }
		f.servers = clerk.New([]*labrpc.ClientEnd{dial(0)})
		f.servers.Follow(dial)
		f.answers(func(server int) service.Answer {
			return []service.Answer{{Refusal: service.WrongLeader, Leader: -1, Voters: []int{1}},
				{}}[server]
		})
		require.NoError(t, f.ask(0, 0, time.Second))
		require.Equal(t, []int{0, 1}, f.since())
	})
}

// A lost call moves the request on at once, and keeps later reads away from its server.
func TestLostCallIsNotWaitedFor(t *testing.T) {
	withFakes(t, 3, func(f *fakes) {
		f.answers(func(int) service.Answer { return service.Answer{Followers: true} })
		require.NoError(t, f.ask(0, 0, time.Second))
		f.net.DeleteServer("0")
		lost := 0
		for range 6 {
			_, sent, err := clerk.Ask[Reply](context.Background(), f.servers,
				clerk.Request{Method: "Fake.Do", Args: &Args{}, Read: true})
			require.NoError(t, err)
			lost += sent - 1
		}
		require.Equal(t, 1, lost)
	})
}

// A large request that times out is given twice as long at the next server.
func TestTimeoutOfALargeRequestDoubles(t *testing.T) {
	withFakes(t, 3, func(f *fakes) {
		began := time.Now()
		var calls []time.Duration
		f.answers(func(int) service.Answer {
			f.mu.Lock()
			calls = append(calls, time.Since(began).Truncate(time.Second))
			f.mu.Unlock()
			time.Sleep(time.Minute)
			return service.Answer{Refusal: service.TooLarge}
		})
		_, _, err := clerk.Ask[Reply](context.Background(), f.servers,
			clerk.Request{Method: "Fake.Do", Args: &Args{}, Size: 1e6, Read: true})
		require.ErrorIs(t, err, clerk.ErrRefused,
			"a read is refused although calls are unanswered")
		f.mu.Lock()
		defer f.mu.Unlock()
		require.Equal(t, []time.Duration{0, 3 * time.Second, 8 * time.Second}, calls)
	})
}
