package swarm

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/kvraft"
	"6.824/kvraft/store"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/shardkv"
)

// A doubtful write has ended with ErrMaybe, and is still open in the history.
type doubtful struct {
	operation
	close func(answer)
}

// do makes a request, and records it in the history.
func (u *user) do(a *sim.Actor, q request) {
	ctx, cancel := contextFor(q)
	defer cancel()
	switch q.Kind {
	case lock:
		u.useLock(ctx, a, q)
	case uniqueID:
		u.checkUniqueID(ctx, a, q)
	default:
		u.record(ctx, a, q)
	}
}

func contextFor(q request) (context.Context, context.CancelFunc) {
	ctx := context.Background()
	if q.UntilRepair {
		ctx = clerk.WithRetryUntilRepaired(ctx)
	}
	switch {
	case q.Deadline == 0:
		return ctx, func() {}
	case q.Cancel && q.Deadline > 0:
		ctx, cancel := context.WithCancel(ctx)
		timer := time.AfterFunc(q.Deadline, cancel)
		return ctx, func() { timer.Stop() }
	}
	return context.WithTimeout(ctx, q.Deadline)
}

// record makes a request of the store's API.
func (u *user) record(ctx context.Context, a *sim.Actor, q request) (answer, error) {
	if u.sharded && q.ReadOnly() {
		u.awaitEqualRead(a, q)
	}
	u.serial++
	o := operation{q, u.serial}
	began, copies := a.Now(), u.Counter(trace.KindDuplicated)
	service := u.serviceFor(a, q)
	unanswered := u.watchWrite(q)
	done := u.invoke(o)
	result, err := u.call(ctx, store.NewClient(service), q)
	a.Yield()
	delete(u.reading, q.message())
	if q.Deadline != 0 && q.Route != atServer {
		took := a.Now() - began
		require.LessOrEqual(u, took, max(q.Deadline, 0), "the time of %s", q.DescribeCall())
	}
	result.Outcome = u.judge(ctx, q, err)
	if unanswered() && result.Outcome == notExecuted {
		u.Errorf("%s has an unanswered RPC, but fails without ErrMaybe: %v", q.DescribeCall(), err)
	}
	copied := u.Counter(trace.KindDuplicated) > copies && q.Route == byClient
	if copied && len(u.limits) > 1 && errors.Is(err, rsm.ErrTooLarge) {
		result.Outcome = maybe // see clerk.ErrRefused
	}
	switch {
	case result.Outcome == maybe && q.isBarrier():
		result.Outcome = notExecuted
	case result.Outcome == maybe:
		u.Count(countMaybe)
		u.inDoubt = append(u.inDoubt, doubtful{o, done})
		u.id += maxUsers
		return result, err
	case q.ReadOnly() || result.Outcome == tooLarge:
	case result.Outcome == notExecuted:
		u.Count(countNotExecuted)
	default:
		defer u.endDoubts(o)
	}
	done(result)
	if result.Version > 0 || result.Outcome == notFound {
		u.versions[q.Key] = result.Version
	}
	return result, err
}

// awaitEqualRead waits until the client has no equal read in progress. Two such reads may get a
// configuration together. Their RPCs would be alike, and the scheduler would decide which reply
// goes to which.
func (s *Run) awaitEqualRead(a *sim.Actor, q request) {
	for s.reading[q.message()] {
		a.Sleep(10 * ms)
	}
	s.reading[q.message()] = true
}

// invoke adds an operation to the history, where it is open until done is called.
func (u *user) invoke(o operation) (done func(answer)) {
	partition := u.partitionOf(o.Key)
	u.open[partition]++
	end := u.history.Invoke(u.id, o)
	return func(a answer) {
		u.open[partition]--
		end(a)
	}
}

// watchWrite returns a function that reports whether an RPC of a write has had no reply. Its
// client then can't know that the write is not executed. RPCs are told apart by their clients, so
// the function reports false if the client has made other writes meanwhile.
func (s *Run) watchWrite(q request) (unanswered func() bool) {
	if q.ReadOnly() || q.Route != byClient {
		return func() bool { return false }
	}
	c, name := s.clients[q.Client], linear.ClientName(q.Client)
	ended := c.ended
	alone := c.begun == ended
	c.begun++
	if alone {
		s.traffic.takeUnansweredWrites(name)
	}
	return func() bool {
		c.ended++
		return alone && c.begun == ended+1 && s.traffic.takeUnansweredWrites(name) > 0
	}
}

// endDoubts closes the writes that can't be executed after an answered one.
func (s *Run) endDoubts(answered operation) {
	partition := s.partitionOf(answered.Key)
	s.inDoubt = slices.DeleteFunc(s.inDoubt, func(w doubtful) bool {
		over := answered.follows(w.operation) && s.partitionOf(w.Key) == partition
		if over {
			w.close(answer{Outcome: maybe})
		}
		return over
	})
}

// call calls the method of a request.
func (m *model) call(ctx context.Context, c store.Client, q request) (a answer, err error) {
	key, value, query := m.expand(q.Key), m.expand(q.Value), q.Query
	query.From, query.To = m.expand(q.From), m.expand(q.To)
	switch q.Kind {
	case get:
		a.Value, a.Version, err = c.Get(ctx, key)
	case scan:
		a.Pairs, err = c.Scan(ctx, key, query.From, q.Limit)
	case rangeQuery:
		a.Pairs, a.Count, err = c.Range(ctx, query)
	case put:
		a.Version, err = c.Put(ctx, key, value)
	case putIf:
		a.Version, err = c.PutIf(ctx, key, value, q.Version)
	case appendTo:
		a.Version, err = c.Append(ctx, key, value)
	case remove:
		err = c.Delete(ctx, key)
	case deleteIf:
		err = c.DeleteIf(ctx, key, q.Version)
	}
	a.Value = m.abbreviate(a.Value)
	for i, p := range a.Pairs {
		a.Pairs[i].Key, a.Pairs[i].Value = m.abbreviate(p.Key), m.abbreviate(p.Value)
	}
	return a, err
}

// judge returns the outcome for an error. It fails the run if nothing explains the error, or if
// the error leaves a doubt that it need not leave.
func (s *Run) judge(ctx context.Context, q request, err error) outcome {
	is := func(target error) bool { return errors.Is(err, target) }
	lost := q.Route == otherCluster || q.Route == noServers
	switch {
	case is(kvraft.ErrMaybe):
		require.False(s, q.ReadOnly() || lost || q.Deadline < 0, "%s: %v", q.DescribeCall(), err)
	case is(shardkv.ErrNoPrefix):
		return noPrefix
	case is(kvraft.ErrTooLarge) && !is(rsm.ErrTooLarge):
		return tooLarge
	case err == nil || is(kvraft.ErrNotFound) || is(kvraft.ErrVersion):
		emptyRange := q.To != "" && q.To <= q.From
		require.False(s, lost && !emptyRange, "%s is answered %s", q.DescribeCall(), q.Route)
		return outcomeOf(err)
	}
	explained := ctx.Err() != nil && is(ctx.Err()) ||
		is(clerk.ErrExpired) && s.fewSessions ||
		is(kvraft.ErrTooLarge) && s.limits != nil && strings.Contains(q.Value, padMark) ||
		is(kvraft.ErrWrongCluster) && q.Route == otherCluster ||
		is(errUnavailable)
	if q.Route == noServers {
		explained = is(kvraft.ErrNoServers)
	}
	require.True(s, explained, "%s fails: %v", q.DescribeCall(), err)
	switch {
	case is(kvraft.ErrMaybe):
		return maybe
	case is(kvraft.ErrTooLarge) && q.Route == byClient:
		s.Count(countRefused)
	case is(kvraft.ErrWrongCluster):
		s.Count(countWrongCluster)
	}
	return notExecuted
}

// outcomeOf returns the outcome of a request that the store has executed.
func outcomeOf(err error) outcome {
	switch {
	case errors.Is(err, kvraft.ErrNotFound):
		return notFound
	case errors.Is(err, kvraft.ErrVersion):
		return wrongVersion
	}
	return success
}

func (s *Run) checkUniqueID(ctx context.Context, a *sim.Actor, q request) {
	id, err := s.serviceFor(a, q).(*clerk.Client[store.Op, store.Result]).UniqueID(ctx)
	a.Yield()
	if s.judge(ctx, q, err) == success {
		require.True(s, id > 0 && !s.uniqueIDs[id], "UniqueID returns %d", id)
		s.uniqueIDs[id] = true
	}
}
