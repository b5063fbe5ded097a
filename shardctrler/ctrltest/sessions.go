package ctrltest

import (
	"context"
	"errors"
	"fmt"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rsm/rsmtest"
	"6.824/shardctrler"
)

var (
	validRequestSucceeds = checks.Add(sim.Check{
		Name: "a valid request succeeds",
		Kind: contract.Safety,
	})
	configsKeepClientOrder = checks.Add(sim.Check{
		Name: "each request makes one configuration, before the client's next request does",
		Kind: contract.Safety,
	})
)

// attempt is a move that a client has requested.
type attempt struct {
	gid     int
	unclear bool // the client does not know whether it was executed
}

func fewSessions(c *Controller) {
	c.AtLeastInTen(trace.KindDuplicated, 200)
	c.move(15, 200*time.Millisecond, 3*time.Second)
}

func lateRequests(c *Controller) { c.move(10, 15*time.Second, 30*time.Second) }

// move has each client move a shard of its own from group to group, to each group once, so that
// every configuration can be traced to a request. Clients pause for up to gap between requests,
// and some requests are delayed by up to the duration late.
func (c *Controller) move(moves int, gap, late time.Duration) {
	const clients = 3
	c.AtLeast(countMovesDone, int64(clients*moves/2))
	c.AtLeastInTen(countUnclearMoves, 10)
	var all []int
	for i := range moves + 1 {
		all = append(all, 1+i)
	}
	ck := c.Clerk(clients)
	ck.Join(groups(all...))
	first := ck.Query(-1)
	c.Inject(rsmtest.Late(c.Servers, labrpc.Uniform(50*time.Millisecond, late), 0.15, 0.5))
	attempts := make([][]attempt, clients)
	for shard := range clients {
		name := clientName(shard)
		client := c.im.Client(c.Dialer(name))
		c.Go(name, func(c *Controller) {
			r := c.Rand(name)
			for _, i := range r.Perm(len(all)) {
				if all[i] == first.Shards[shard] {
					continue
				}
				c.Sleep(time.Duration(r.Int64N(int64(gap))))
				patience := time.Duration(50+r.IntN(1000)) * time.Millisecond
				ctx, cancel := context.WithTimeout(context.Background(), patience)
				_, err := client.Move(ctx, shard, all[i])
				cancel()
				a := attempt{gid: all[i], unclear: errors.Is(err, shardctrler.ErrMaybe)}
				switch {
				case err == nil:
					c.Count(countMovesDone)
				case a.unclear:
					c.Count(countUnclearMoves)
				case errors.Is(err, context.DeadlineExceeded): // it was never sent
					continue
				default:
					c.FailCheck(validRequestSucceeds,
						"%s could not move shard %d to group %d: %v", name, shard, a.gid, err)
				}
				attempts[shard] = append(attempts[shard], a)
			}
		})
	}
	c.Wait()
	c.Heal()
	c.Sleep(2 * late) // everything arrives
	c.trace(first, ck.Query(-1), ck, attempts)
}

// trace traces each configuration since first to an attempt, by shard. A client's requests must
// have been executed in order, each at most once, and exactly once if it was answered.
func (c *Controller) trace(first, last Config, ck Clerk[Config], attempts [][]attempt) {
	for before := first; before.Num < last.Num; {
		next := ck.Query(before.Num + 1)
		moved := -1
		for shard, gid := range next.Shards {
			if gid != before.Shards[shard] {
				moved = shard
			}
		}
		c.Ensure(moved >= 0 && moved < len(attempts), oneConfigPerRequest,
			"nobody requested %v, which follows %v", brief(next), brief(before))
		left := attempts[moved]
		for len(left) > 0 && left[0].gid != next.Shards[moved] && left[0].unclear {
			left = left[1:] // never executed
		}
		c.Ensure(len(left) > 0 && left[0].gid == next.Shards[moved], configsKeepClientOrder,
			"%v follows %v, but that is not the next Move of shard %d that its client "+
				"requested (still to come: %+v).", brief(next), brief(before), moved,
			attempts[moved])
		attempts[moved] = left[1:]
		before = next
	}
	for shard, left := range attempts {
		for _, a := range left {
			c.Ensure(a.unclear, answeredIsCarriedOut,
				"A Move has returned, but shard %d never moved to group %d.", shard, a.gid)
		}
	}
}

// forgotten has a client move a shard to and fro while a controller that keeps two sessions drops
// the client's session.
func forgotten(c *Controller) {
	const rounds = 5
	c.AtLeastInTen(countUnclearMoves, 5)
	ck := c.Clerk(1)
	ck.Join(groups(1, 2))
	before := ck.Query(-1).Num
	var answered, unclear int
	move := func(client Client, shard, gid int) {
		_, err := client.Move(context.Background(), shard, gid)
		c.mu.Lock()
		defer c.mu.Unlock()
		if err == nil {
			answered++
			return
		}
		unclear++
		c.Count(countUnclearMoves)
	}
	name := clientName(0)
	client := c.im.Client(c.Dialer(name))
	rsmtest.Forgotten(c.World, rounds, name, c.Servers, func(n int) { move(client, 0, 1+n%2) },
		func() {
			for i := range 3 {
				move(c.im.Client(c.Dialer(fmt.Sprint("client/", 2+i))), 1+i, 1)
			}
		})
	made := ck.Query(-1).Num - before
	c.Ensure(made >= answered && made <= answered+unclear, oneConfigPerRequest,
		"%d moves were answered and %d were not, and there are %d configurations", answered,
		unclear, made)
}
