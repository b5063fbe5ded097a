package shardctrler_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	sc "6.824/shardctrler"
)

// fate is what an answer claims about the execution of its request.
type fate string

const (
	executed        fate = "executed" // with a result or a refusal
	notExecuted     fate = "not executed"
	perhapsExecuted fate = "perhaps executed"
)

type answer struct {
	Fate    fate
	Refusal string `json:",omitzero"` // the text of one of refusals
	Value   any    `json:",omitzero"`
}

var refusals = []error{sc.ErrBadGroup, sc.ErrGroupExists, sc.ErrNoGroup, sc.ErrBadShard,
	sc.ErrClaimed, sc.ErrWrongCluster}

func asJSON(v any) []byte {
	text, _ := json.Marshal(v)
	return text
}

// A user makes one request after the other. It may share its client with other users.
type user struct {
	*swarm
	actor    *sim.Actor
	client   *sc.Client
	number   int
	seq      int
	doubtful []doubtfulWrite
}

// A doubtfulWrite has returned ErrMaybe. It stays open in the history until the user's next write
// is answered.
type doubtfulWrite struct {
	request
	done func(output any)
}

// noDeadline is the timeout of a request that has none.
const noDeadline time.Duration = -1

// act makes a random request, and after some writes a read that shows their effect.
func (u *user) act() {
	r := u.Rand(u.actor.Name())
	q := u.drawRequest(r)
	timeout := oneOf(r, noDeadline, sim.LogUniform(r, 100*time.Microsecond, 3*time.Second))
	switch rare := r.IntN(50); {
	case rare == 0:
		u.askInVain(q)
		return
	case rare == 1:
		u.client.Learn([]int{r.IntN(len(u.ctrler.Servers))})
	case rare == 2:
		timeout = 0
	case rare < 6:
		u.finishMoves()
	}
	if len(u.doubtful) > 1 { // each open write doubles the work of the checker
		timeout = noDeadline
	}
	u.do(q, timeout)
	if !q.ReadOnly() && r.IntN(2) == 0 {
		u.do(request{Method: oneOf(r, query, query, locate, standings, dispensable), Num: -1,
			GID: cmp.Or(q.GID, u.drawGID(r))}, noDeadline)
	}
}

// finishMoves reports that the first few groups have finished all their moves. Then it asks about
// one of them, and claims it for a new cluster.
func (u *user) finishMoves() {
	r, groups := u.Rand(u.actor.Name()), min(u.groups, 4)
	for gid := 1; gid <= groups; gid++ {
		if gid != u.silent {
			u.do(request{Method: report, GID: gid, Standing: sc.Standing{Cluster: 1, Steps: 2,
				Done: u.newest, Excused: u.newest}}, noDeadline)
		}
	}
	gid := oneOf(r, 1, 1+r.IntN(groups))
	u.do(request{Method: dispensable, GID: gid}, noDeadline)
	u.do(request{Method: report, GID: gid, Standing: sc.Standing{Cluster: 2}}, noDeadline)
}

// do makes a request, and adds it to the history.
func (u *user) do(q request, timeout time.Duration) {
	u.seq++
	q.User, q.Seq = u.number, u.seq
	ctx := context.Background()
	if timeout != noDeadline {
		var cancel func()
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	done := u.history.Invoke(u.number+maxUsers*len(u.doubtful), q)
	value, err := q.send(ctx, u.client)
	u.actor.Yield()
	a := u.interpret(ctx, q, value, err)
	if timeout == 0 {
		require.Equal(u, notExecuted, a.Fate, "a request whose context has ended before")
	}
	u.Count("requests " + string(a.Fate))
	if a.Fate == perhapsExecuted {
		u.doubtful = append(u.doubtful, doubtfulWrite{q, done})
		return
	}
	done(a)
	if a.Fate == executed && !q.ReadOnly() && len(u.doubtful) > 0 {
		u.resolveDoubts()
	}
}

// resolveDoubts ends the doubtful writes, and reads what they may have changed. Otherwise the
// checker would have to follow both possibilities of each until the end of the history.
func (u *user) resolveDoubts() {
	ended := u.doubtful
	u.doubtful = nil
	for _, w := range ended {
		w.done(answer{Fate: perhapsExecuted})
	}
	u.do(request{Method: query, Num: -1}, noDeadline)
	u.do(request{Method: standings}, noDeadline)
	for _, w := range ended {
		if w.Method == relocate {
			u.do(request{Method: locate, GID: w.GID}, noDeadline)
		}
	}
}

// interpret returns what the results of a call claim. It fails if the error has no cause.
func (u *user) interpret(ctx context.Context, q request, value any, err error) answer {
	due, hasDeadline := ctx.Deadline()
	require.False(u, hasDeadline && time.Now().After(due), "%s outlasts its deadline", q.Method)
	timedOut := hasDeadline && time.Now().Equal(due) && errors.Is(err, context.DeadlineExceeded)
	tooLarge := q.TooLarge && errors.Is(err, rsm.ErrTooLarge)
	refusal := slices.IndexFunc(refusals, func(r error) bool { return errors.Is(err, r) })
	switch {
	case err == nil:
		return answer{Fate: executed, Value: u.note(value)}
	case errors.Is(err, sc.ErrMaybe):
		expired := u.fewSessions && errors.Is(err, clerk.ErrExpired)
		hasCause := timedOut || tooLarge || expired
		require.True(u, hasCause && !q.ReadOnly(), "%s returns: %v", q.Method, err)
		return answer{Fate: perhapsExecuted}
	case refusal >= 0:
		return answer{Fate: executed, Refusal: refusals[refusal].Error()}
	}
	require.True(u, timedOut || tooLarge, "%s returns: %v", q.Method, err)
	return answer{Fate: notExecuted}
}

// note remembers what a result shows, and returns the part of it that the model can predict.
func (u *user) note(value any) any {
	u.cluster = cmp.Or(u.cluster, u.client.Cluster())
	require.NotZero(u, u.cluster, "the controller's ID")
	require.Equal(u, u.cluster, u.client.Cluster(), "the controller's ID")
	switch v := value.(type) {
	case int:
		u.newest = max(u.newest, v)
	case sc.Config:
		u.newest = max(u.newest, v.Num)
		u.seen = append(u.seen, v)
		require.Equal(u, v.Shards, parseShards(v.String()), "the shards in %q", v)
	case int64:
		require.True(u, v > 0 && !u.ids[v], "UniqueID returns %d", v)
		u.ids[v] = true
		return nil
	}
	return value
}

// parseShards returns the owners of the shards by the text of Config.String, and -1 for a shard
// that the text lacks.
func parseShards(text string) (owners [sc.NShards]int) {
	for shard := range owners {
		owners[shard] = -1
	}
	for _, group := range strings.Split(text, " | ")[1:] {
		words := strings.Fields(group)
		gid, _ := strconv.Atoi(strings.TrimSuffix(words[0], ":")) // "unassigned" is 0
		for shards := range strings.SplitSeq(words[1], ",") {
			from, to := 0, -1
			if n, _ := fmt.Sscanf(shards, "%d-%d", &from, &to); n == 1 {
				to = from
			}
			for shard := from; shard <= to; shard++ {
				owners[shard] = gid
			}
		}
	}
	return owners
}

// askInVain sends a request with a client that has no servers, and with one that expects another
// controller. The request stays out of the history, so the model notices if it has an effect.
func (u *user) askInVain(q request) {
	ctx, cancel := context.WithTimeout(context.Background(), 300*time.Millisecond)
	defer cancel()
	_, err := q.send(ctx, sc.NewClient(nil))
	require.ErrorIs(u, err, sc.ErrNoServers)
	stranger := u.newClient(u.actor.Name())
	stranger.Expect(u.cluster + 1)
	_, err = q.send(ctx, stranger)
	u.actor.Yield()
	refused := errors.Is(err, sc.ErrWrongCluster) || errors.Is(err, context.DeadlineExceeded)
	require.True(u, refused, "%s for another controller returns: %v", q.Method, err)
}

// audit reads the whole state.
func (u *user) audit() {
	u.do(request{Method: query, Num: -1}, noDeadline)
	for num := range u.newest {
		u.do(request{Method: query, Num: num}, noDeadline)
	}
	for gid := 1; gid <= u.groups; gid++ {
		u.do(request{Method: locate, GID: gid}, noDeadline)
		u.do(request{Method: dispensable, GID: gid}, noDeadline)
	}
	u.do(request{Method: standings}, noDeadline)
	u.do(request{Method: uniqueID}, noDeadline)
}

// askAsStranger expects another controller. All servers of the client must be up to refuse it.
func (u *user) askAsStranger() {
	stranger := u.newClient(u.actor.Name())
	stranger.Expect(u.cluster + 1)
	_, err := stranger.Query(context.Background(), -1)
	u.actor.Yield()
	require.ErrorIs(u, err, sc.ErrWrongCluster)
}

func userName(number int) string { return fmt.Sprint("client/", number) }
