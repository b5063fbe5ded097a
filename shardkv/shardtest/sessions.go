package shardtest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"6.824/kvraft"
	"6.824/kvraft/kvtest"
	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rsm/rsmtest"
)

var (
	validOperationSucceeds = checks.Add(sim.Check{
		Name:     "a valid operation succeeds",
		Kind:     contract.Safety,
		Scripted: true,
	})
	writesKeepClientOrder = checks.Add(sim.Check{
		Name: "a write happens once, before the client's next one does",
		Kind: contract.Safety,
	})
	releasedLockCanBeAcquired = checks.Add(sim.Check{
		Name: "a released lock can be acquired",
		Kind: contract.Liveness,
	})
)

// sessions returns the scenarios about sessions that expire.
func sessions() []scenario {
	needs := []labtest.Ability{Clients}
	return []scenario{
		{
			Name: "TestFewSessions", Setup: setup{Groups: 2, MaxRaftState: 500, Sessions: 2},
			NoAddedFaults: "its servers keep too few sessions for the clerks of the load",
			Needs:         needs, Run: fewSessions,
			Doc: "three clients share two sessions of a shard that moves, and requests arrive " +
				"late and twice: no write happens twice",
		}, {
			Name: "TestForgotten", Setup: setup{Groups: 2, MaxRaftState: 500, Sessions: 2},
			NoAddedFaults: "its servers keep too few sessions for the clerks of the load",
			Needs:         needs, Run: forgotten,
			Doc: "a request arrives twice, and in between its client's session is dropped",
		}, {
			Name: "TestRegulars", Setup: setup{Groups: 2, MaxRaftState: 500, Sessions: 3},
			NoAddedFaults: "its servers keep too few sessions for the clerks of the load",
			Needs:         needs, Run: regulars,
			Doc: "a shard drops the session that was used least recently",
		}, {
			Name: "TestLateLocks", Needs: needs, Seeds: 3, Setup: setup{Groups: 2}, Run: lateLocks,
			Limit: 20 * time.Minute,
			Doc: "requests are up to a minute late, and shards move: a lock has at most one " +
				"holder, and is free in the end",
		},
	}
}

// late delays a share of the clients' requests by up to the duration most, and duplicates some.
func (st *Store) late(share, duplicates float64, most time.Duration) {
	by := labrpc.Uniform(50*time.Millisecond, most)
	st.inject(rsmtest.Late(st.names(), by, share, duplicates))
}

// fewSessions has clients append to one key each, all in one shard that keeps two sessions and
// moves.
func fewSessions(st *Store) {
	const clients, appends = 3, 20
	st.AtLeast(countAppended, clients*appends/4)
	st.AtLeastInTen(countUnclearAppends, 40)
	st.AtLeast(trace.KindDuplicated, 20)
	st.AtLeastInTen(countShardsMoved, 20)
	st.Join(0, 1)
	st.late(0.1, 0.4, 3*time.Second)
	type write struct {
		text    string
		unclear bool // the client does not know whether it was executed
	}
	asked := make([][]write, clients)
	workload := sim.NewWorkload(st.World)
	for i := range clients {
		name := fmt.Sprint("client/", i)
		key := fmt.Sprint("0 ", i)
		client := st.client(name)
		workload.Go(name, func(a *sim.Actor) {
			r := st.Rand(name)
			for n := range appends {
				a.Sleep(time.Duration(r.Int64N(int64(200 * time.Millisecond))))
				patience := time.Duration(100+r.IntN(1500)) * time.Millisecond
				ctx, cancel := context.WithTimeout(context.Background(), patience)
				w := write{text: fmt.Sprintf("%d.%d ", i, n)}
				_, err := client.Append(ctx, key, w.text)
				cancel()
				w.unclear = errors.Is(err, kvraft.ErrMaybe)
				switch {
				case err == nil:
					st.Count(countAppended)
				case w.unclear:
					st.Count(countUnclearAppends)
				case errors.Is(err, context.DeadlineExceeded): // it was never sent
					continue
				default:
					st.FailCheck(validOperationSucceeds, "An Append of %s has failed: %v", name,
						err)
				}
				asked[i] = append(asked[i], w)
			}
		})
	}
	st.moveWhile(workload, 700)
	st.Heal()
	st.Sleep(4 * time.Second) // everything arrives
	ck := st.Clerk().ck       // without a history, which lacks the appends
	for i, writes := range asked {
		value := ck.Get(fmt.Sprint("0 ", i))
		left := value
		for _, w := range writes {
			rest, done := strings.CutPrefix(left, w.text)
			st.Ensure(done || w.unclear, writesKeepClientOrder,
				"client/%d appended %+v in this order, but the value of its key is %q.", i,
				writes, value)
			left = rest
		}
		st.Ensure(left == "", writesKeepClientOrder,
			"client/%d appended %+v in this order, but the value of its key is %q.", i, writes,
			value)
	}
}

// regulars has one client write all the time, and many others once.
func regulars(st *Store) {
	const visitors = 40
	st.AtLeast(countVisitors, visitors)
	st.AtLeast(countAppended, visitors)
	st.Join(0, 1)
	append := func(client Client, key string) {
		ctx, cancel := context.WithTimeout(context.Background(), st.healthy())
		defer cancel()
		_, err := client.Append(ctx, key, "x")
		// Added faults may keep a client away until its session has expired.
		st.Ensure(err == nil, rsmtest.CheckSessionInUseIsKept.AsScripted(),
			"%d clients write to a shard once, and another one all the time; a write failed: %v",
			visitors, err)
	}
	regular := st.client("client/regular")
	append(regular, "0")
	for i := range visitors {
		append(st.client(fmt.Sprint("client/", i)), "0 visitors")
		st.Count(countVisitors)
		append(regular, "0")
		st.Count(countAppended)
		if i%10 == 0 {
			st.Move(shardOf("0"), i/10%2)
		}
	}
	ck := st.Clerk().ck // without a history, which lacks the appends
	st.Ensure(len(ck.Get("0")) == visitors+1, rsmtest.CheckWriteHappensOnce,
		"x was appended %d times, and the value is %q", visitors+1, ck.Get("0"))
}

// lateLocks has clients acquire and release a lock while requests are up to a minute late and the
// lock's shard moves.
func lateLocks(st *Store) {
	const clients, each, late = 2, 3, time.Minute
	st.AtLeast(kvtest.CountSections, clients*each)
	st.Join(0, 1)
	st.late(0.15, 0.4, late)
	var holder kvtest.Holder
	workload := sim.NewWorkload(st.World)
	for i := range clients {
		name := fmt.Sprint("client/", i)
		lock := kvraft.NewLock(st.client(name), "0 lock", name)
		r := st.Rand(name)
		workload.Go(name, func(a *sim.Actor) {
			pause := func() { a.Sleep(time.Duration(r.Int64N(int64(15 * time.Second)))) }
			for range each {
				holder.Section(a, lock, 500*time.Millisecond, pause,
					func() { a.Sleep(5 * time.Millisecond) })
				a.Sleep(time.Duration(r.Int64N(int64(5 * time.Second))))
			}
		})
	}
	st.moveWhile(workload, 6000)
	st.Heal()
	st.Sleep(late) // everything arrives
	healthy := st.healthy()
	ctx, cancel := context.WithTimeout(context.Background(), healthy)
	defer cancel()
	err := kvraft.NewLock(st.client("client/last"), "0 lock", "last").Acquire(ctx)
	st.Ensure(err == nil, releasedLockCanBeAcquired,
		"All clients have released the lock, but it could not be acquired within %v: %v",
		healthy, err)
}

// forgotten has a client append to a key of a shard that keeps two sessions and drops the client's
// session.
func forgotten(st *Store) {
	const name = "client/0"
	st.Join(0, 1)
	kvtest.Forgotten(st.World, name, st.names(), st.client(name), func() {
		for i := range 3 {
			st.client(fmt.Sprint("client/", 1+i)).Append(context.Background(), "0 others", "x")
		}
	})
}

// moveWhile moves the shard of key "0" between two groups, at intervals of up to most
// milliseconds, until all clients of the workload have ended.
func (st *Store) moveWhile(workload *sim.Workload, most int) {
	for !workload.Ended() {
		st.Move(shardOf("0"), st.rand.IntN(2))
		st.Sleep(st.ms(100, most))
	}
}
