package rsm

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/raft"
	"6.824/raft/rsm/internal/admit"
	"6.824/raft/rsm/internal/deadline"
)

// One after the other, these operations would take many times their deadline.
func TestBurstThatTheServerCanTakeIsNotRefused(t *testing.T) {
	inBubble(t, 3, nil, func(c *cluster) {
		s := c.servers[c.leader()]
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		for range 10 {
			c.open(c.leader())
		}
		answers := make(chan error, 2000)
		for range cap(answers) {
			go func() { _, err := s.Propose(ctx, "a"); answers <- err }()
		}
		for range cap(answers) {
			require.NoError(t, <-answers)
		}
	})
}

// burst proposes n operations at once, and returns how many were answered in time and refused.
func (l *loner) burst(n int, patience time.Duration) (answered, refused int) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	outcomes := make(chan error, n)
	for range n {
		go func() { _, err := l.Propose(ctx, "a"); outcomes <- err }()
	}
	for range n {
		if err := <-outcomes; err == nil {
			answered++
		} else if errors.Is(err, ErrBusy) {
			refused++
		}
	}
	return answered, refused
}

// withHundredASecond calls f with a server that has default settings, and has learned its pace.
func withHundredASecond(t *testing.T, f func(*loner)) {
	synctest.Test(t, func(t *testing.T) {
		machine := &drain{perByte: 10 * time.Millisecond}
		s := Start(machine, Config{Servers: only, Persister: raft.MakePersister()})
		defer func() {
			s.Kill()
			requireAtRest(t, s)
		}()
		time.Sleep(time.Second)
		l := &loner{Server: s}
		for range 50 {
			l.burst(1, time.Second)
		}
		f(l)
	})
}

func TestBurstMayUseAllOfItsTime(t *testing.T) {
	withHundredASecond(t, func(l *loner) {
		for _, before := range []int{0, 300} { // an overload leaves nothing behind
			l.burst(before, time.Second)
			answered, _ := l.burst(98, time.Second)
			require.Equal(t, 98, answered, "after a burst of %d", before)
		}
	})
}

func TestRequestsThatWouldBeLateStayOutOfTheLog(t *testing.T) {
	withHundredASecond(t, func(l *loner) {
		before := l.Raft().Status().LastIndex
		answered, refused := l.burst(3000, 1005*time.Millisecond) // which ends between two answers
		require.InDelta(t, 100, answered, 2)
		require.Equal(t, 3000, answered+refused)
		require.Equal(t, answered, l.Raft().Status().LastIndex-before)
	})
}

// The first burst makes the server keep its queue short, but the second loses nothing by that.
func TestPatientBurstIsServedDuringAnOverload(t *testing.T) {
	withHundredASecond(t, func(l *loner) {
		go l.burst(300, time.Second)
		time.Sleep(100 * time.Millisecond)
		answered, _ := l.burst(300, 5*time.Second)
		require.Equal(t, 300, answered)
	})
}

// These callers keep the queue at more than a third of their time, but all of them fit.
func TestOneImpatientCallerIsNoOverload(t *testing.T) {
	withHundredASecond(t, func(l *loner) {
		var callers sync.WaitGroup
		for range 60 {
			callers.Go(func() {
				for range 10 {
					answered, _ := l.burst(1, time.Second)
					assert.Equal(t, 1, answered)
				}
			})
		}
		time.Sleep(time.Second)
		_, refused := l.burst(1, 100*time.Millisecond)
		require.Equal(t, 1, refused)
		callers.Wait()
	})
}

// Nothing tells the server how slow these reads are before it has admitted them all.
func TestReadIsDroppedOnceItsClientHasGone(t *testing.T) {
	withLoner(t, Config{Servers: only}, func(l *loner) {
		ctx := deadline.OfClient(time.Now().Add(95 * time.Millisecond))
		served := 0
		var readers sync.WaitGroup
		for range 100 {
			readers.Go(func() {
				ran := false
				err := l.Read(ctx, func() {
					ran = true
					served++
					time.Sleep(10 * time.Millisecond)
				})
				assert.Equal(t, ran, err == nil, "%v", err)
			})
		}
		readers.Wait()
		require.Equal(t, 10, served)
	})
}

func TestRetrySharesAnAttemptThatPauses(t *testing.T) {
	withHundredASecond(t, func(l *loner) {
		session, err := l.Open(context.Background(), 0)
		require.NoError(t, err)
		before := l.Raft().Status().LastIndex
		go l.burst(200, time.Minute)
		synctest.Wait()
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		var attempts sync.WaitGroup
		for range 2 {
			attempts.Go(func() {
				_, err := l.Submit(ctx, Request{session, 1}, "a")
				assert.True(t, Refused(err), "%v", err)
			})
		}
		synctest.Wait()
		assert.EqualValues(t, 1, l.retries.Load())
		attempts.Wait()
		assert.Equal(t, before+200, l.Raft().Status().LastIndex)
	})
}

func TestRetryDoesNotGetTheErrorOfAnotherContext(t *testing.T) {
	withHundredASecond(t, func(l *loner) {
		session, err := l.Open(context.Background(), 0)
		require.NoError(t, err)
		go l.burst(200, time.Minute)
		synctest.Wait()
		first, cancel := context.WithTimeout(context.Background(), time.Second)
		go l.Submit(first, Request{session, 1}, "a")
		synctest.Wait()
		time.AfterFunc(time.Millisecond, cancel)
		_, err = l.Submit(context.Background(), Request{session, 1}, "a")
		assert.ErrorIs(t, err, ErrBusy)
		assert.NotErrorIs(t, err, context.Canceled)
	})
}

func TestOverloadedServiceLosesItsLeader(t *testing.T) {
	slow := func(c *Config) { c.Host = sleeps(10 * time.Millisecond) }
	inBubble(t, 3, slow, func(c *cluster) {
		first := c.leader()
		time.AfterFunc(3*time.Second, func() { c.isolate(first) })
		errs := make([]error, 2400) // three times the capacity, for eight seconds
		var callers sync.WaitGroup
		for i := range errs {
			s := c.servers[c.leader()]
			callers.Go(func() {
				ctx, cancel := context.WithTimeout(context.Background(), time.Second)
				defer cancel()
				_, errs[i] = s.Propose(ctx, fmt.Sprint(i))
			})
			time.Sleep(10 * time.Millisecond / 3)
		}
		callers.Wait()
		time.Sleep(time.Second)
		done := c.done(c.leader(c.others(first)...))
		answeredAtTheEnd, refused := 0, 0
		for i, err := range errs {
			executed := slices.Contains(done, fmt.Sprint(i))
			if Refused(err) {
				refused++
				require.False(t, executed, "operation %d was refused", i)
			}
			if err == nil {
				require.True(t, executed, "operation %d was answered", i)
			}
			if err == nil && i >= len(errs)-600 {
				answeredAtTheEnd++
			}
		}
		require.Greater(t, refused, 500)
		require.Greater(t, answeredAtTheEnd, 180, "in the last two seconds")
		for _, s := range c.servers {
			s.Kill()
			requireAtRest(t, s)
		}
	})
}

// Only a caller of Start can be refused because nothing is applied.
func TestSlowMachineCausesNoWarningAboutStart(t *testing.T) {
	stuck := Config{Servers: only, Host: sleeps(time.Minute),
		Raft: raft.Config{MaxBacklogBytes: 1}}
	withLoner(t, stuck, func(l *loner) {
		l.burst(3, 10*time.Second)
		require.Empty(t, l.log.String())
	})
}

func TestDefaultServerBoundsItsMemory(t *testing.T) {
	stuck := Config{Servers: only, Host: sleeps(time.Minute)}
	withLoner(t, stuck, func(l *loner) {
		mebibyte, refused := string(make([]byte, 1<<20)), 0
		for range 80 {
			ctx, cancel := context.WithTimeout(context.Background(), time.Millisecond)
			if _, err := l.Propose(ctx, mebibyte); errors.Is(err, ErrBusy) {
				refused++
			}
			cancel()
		}
		require.Equal(t, 80-63, refused, "the 64th MiB exceeds MaxInFlightBytes by its header")
		require.Less(t, l.Raft().Backlog(), 18<<20)
	})
}

func TestBusyServerSaysThatAnOperationIsTooLarge(t *testing.T) {
	for limit, config := range map[string]Config{
		"calls": {MaxInFlight: 1}, "bytes": {MaxInFlightBytes: 100},
	} {
		config.Servers, config.Raft.MaxTransferBytes = only, 1000
		withLoner(t, config, func(l *loner) {
			var other admit.Ticket
			require.NoError(t, l.admission.Admit(t.Context(), &other, admit.Write, 100, nil))
			defer l.admission.Leave(&other, false)
			for size, want := range map[int]error{500: ErrBusy, 1000: ErrTooLarge} {
				_, err := l.Propose(context.Background(), string(make([]byte, size)))
				require.ErrorIs(t, err, want, limit)
			}
		})
	}
}

type labelled struct{ AFieldWithARatherLongName string }

type labelledJournal struct{ journal }

func (j *labelledJournal) Apply(op labelled) int {
	return j.journal.Apply(op.AFieldWithARatherLongName)
}

func TestLimitCountsTheWholeCommand(t *testing.T) {
	const limit = 1000
	// The command has a tag, a header of 3 bytes, a nonce of 10, and two more numbers. The
	// operation has a field's number, a length of 3 bytes, an end, and 27 bytes for the name.
	const overhead = 1 + 3 + 10 + 2 + 5 + 27
	synctest.Test(t, func(t *testing.T) {
		s := Start(&labelledJournal{}, Config{Servers: only, Persister: raft.MakePersister(),
			Raft: raft.Config{MaxTransferBytes: limit}})
		defer s.Kill()
		time.Sleep(time.Second)
		_, err := s.Propose(t.Context(), labelled{string(make([]byte, limit-overhead))})
		require.NoError(t, err)
		_, err = s.Propose(t.Context(), labelled{string(make([]byte, limit-overhead+1))})
		require.ErrorIs(t, err, ErrTooLarge)
	})
}
