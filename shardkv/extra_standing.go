package shardkv

import (
	"context"
	"errors"
	"fmt"
	"time"

	"6.824/shardctrler"
)

// A group that has lost all its disks starts over as a new Raft cluster, and a group on disks from
// a backup has gone back in time. Neither can tell by itself, and each would serve, and hand over,
// shards that are empty or outdated.
//
// So a group's leader reports its cluster's ID and its progress to the controller, which keeps
// them as the group's standing. A group that falls short of its standing is halted: it serves,
// sends, receives and deletes nothing. It goes on when its real disks are back, or when the
// operator accepts the loss. It is then excused up to the latest configuration: it replays the
// configurations up to that one without serving, and skips the moves that are over.

// The troubles that only an operator can end.
var (
	errWiped = errors.New("its servers have lost their disks, or another group has its gid; " +
		"bring back the disks, or accept the loss of their shards")
	errOutdated = errors.New("its disks are older than they once were; bring back the latest " +
		"disks, or accept the loss of what was written since")
	errLostShard = errors.New("a shard that it has received before is not on its disks; bring " +
		"back the latest disks, or accept the loss of that shard")
	errOtherCopy = errors.New("the new owner of a shard did not get it from these disks; the " +
		"group keeps its own copy until you accept the loss of that copy")
)

// isLoss reports whether err is one of those troubles.
func isLoss(err error) bool {
	return err == errWiped || err == errOutdated || err == errLostShard || err == errOtherCopy
}

const (
	// reviewInterval is how often a leader compares its group with its standing, and reports.
	reviewInterval = time.Second
	// standingTimeout bounds one wait for the controller, at a server's start or in a review.
	standingTimeout = 2 * time.Second
)

// recorded is a group's standing, as a controller has last told it.
type recorded struct {
	shardctrler.Standing
	ctrler uint64 // the controller's ID
}

// halted reports whether this server must not act on v. That is so after each start, until the
// server knows the group's standing, and has applied its log.
func (g *guard) halted(v *view) bool {
	r := g.recorded.Load()
	switch {
	case r.isMissingFor(v):
		return true
	case r.Cluster == 0:
		return false
	}
	return r.Cluster != g.rf.Identity().Cluster || g.outdated(v, r.Standing) ||
		v.excused < r.Excused
}

// outdated reports whether v is behind what the same cluster has reported. Disks whose loss was
// accepted may have more steps than those that went on, but they lack the excuse.
func (g *guard) outdated(v *view, s shardctrler.Standing) bool {
	if v.excused < s.Excused && s.Steps > 1 {
		return true
	}
	return g.machine.steps.Load() < s.Steps || v.config.Num < s.Done && s.Done > s.Excused
}

// lookUpStandings returns the standings of all groups, and remembers that of this group.
func (g *guard) lookUpStandings(
	ctx context.Context, ctrler *shardctrler.Client,
) (map[int]shardctrler.Standing, error) {
	all, err := ctrler.Standings(ctx)
	if err == nil {
		g.recorded.Store(&recorded{all[g.gid], g.ctrler.Cluster()})
	}
	return all, err
}

// checkStanding returns an error unless the controller takes this cluster, as it is, for the
// group. It also returns the standings of all groups.
func (g *guard) checkStanding(ctx context.Context) (map[int]shardctrler.Standing, error) {
	all, err := g.lookUpStandings(ctx, g.pinnedCtrler())
	if err != nil || all[g.gid].Steps != 0 && !g.halted(g.view.Load()) {
		return all, err
	}
	// After a read, the cluster's ID is final, and the machine has all that was ever reported.
	if err := g.rsm.Read(ctx, func() {}); err != nil {
		return nil, err
	}
	if s := all[g.gid]; s.Cluster != g.rf.Identity().Cluster || s.Steps == 0 {
		if err := g.report(ctx, 0); err != nil {
			return nil, err
		}
	}
	switch v, s := g.view.Load(), g.recorded.Load(); {
	case g.outdated(v, s.Standing):
		err = errOutdated
	case v.excused < s.Excused:
		_, err = g.rsm.Propose(ctx, op{Kind: excuse, Num: s.Excused})
	}
	return all, err
}

// ownStanding returns how far this server has come, if it has finished configuration done.
func (g *guard) ownStanding(done int) shardctrler.Standing {
	return shardctrler.Standing{Cluster: g.rf.Identity().Cluster,
		Excused: g.view.Load().excused, Steps: g.machine.steps.Load(), Done: done}
}

// report tells the controller that this cluster is the group, and has finished configuration done.
func (g *guard) report(ctx context.Context, done int) error {
	s, err := g.pinnedCtrler().Report(ctx, g.gid, g.ownStanding(done))
	if errors.Is(err, shardctrler.ErrClaimed) {
		return errWiped
	}
	if err == nil {
		g.recorded.Store(&recorded{s, g.ctrler.Cluster()})
	}
	return err
}

// reviews times a leader's reviews of its group's standing, and a follower's look-ups of it.
type reviews struct {
	last     time.Time // of the last review
	reported time.Time // of the last review that had progress to report
	failures int       // of reviews, or of searches for the standing, in a row
	sure     time.Time // when a follower last had no reason to look up the standing, or did so
}

// timeout returns the time for the next review. Each failure doubles it, since links may be slow.
func (r *reviews) timeout() time.Duration { return standingTimeout << min(r.failures, 2) }

// lookUpIfDue looks up the standing at intervals while a follower has one that halts it. Otherwise
// it would halt by mistake if it came to lead while the controller is down.
func (g *guard) lookUpIfDue() {
	g.trouble.Store(nil) // a finding of an earlier term may be out of date in the next
	if g.halted(g.view.Load()) {
		if time.Since(g.reviews.sure) < reviewInterval {
			return
		}
		ctx, cancel := context.WithTimeout(g.ctx, standingTimeout)
		defer cancel()
		g.lookUpStandings(ctx, g.ctrler)
	}
	g.reviews.sure = time.Now()
}

// reviewIfDue reviews at intervals. It does so at once if the group has finished a configuration,
// is replaying one, or makes progress after a pause. It logs what needs an operator, and keeps it
// for Status.
func (g *guard) reviewIfDue() {
	r, v, s := &g.reviews, g.view.Load(), g.recorded.Load()
	if s.isMissingFor(v) {
		g.ctrler.Expect(v.ctrler)
		g.seekStanding()
		return
	}
	if !g.leads() {
		g.lookUpIfDue()
		return
	}
	progress := g.machine.steps.Load() > s.Steps
	urgent := v.done() > s.Done || v.done() < v.excused ||
		progress && time.Since(r.reported) >= reviewInterval
	due := time.Since(r.last) >= reviewInterval || urgent && r.failures == 0
	if !due || v.config.Num == 0 && !g.halted(v) {
		return
	}
	ctx, cancel := context.WithTimeout(g.ctx, r.timeout())
	defer cancel()
	err := g.review(ctx, v)
	if r.last = time.Now(); progress {
		r.reported = r.last
	}
	r.failures++
	switch {
	case err == nil:
		r.failures = 0
		g.trouble.Store(nil)
	case isLoss(err):
		g.trouble.Store(&err)
		g.logOnce("shardkv: the group has lost data", err)
	case errors.Is(err, ErrWrongCluster):
		err = fmt.Errorf("can't follow the controller: %w", err)
		g.trouble.Store(&err)
	}
}

// review checks the group's standing, reports the progress up to v, and looks for moves that are
// over.
func (g *guard) review(ctx context.Context, v *view) error {
	all, err := g.checkStanding(ctx)
	if err != nil {
		return err
	}
	if s := g.recorded.Load(); v.done() > s.Done || g.machine.steps.Load() > s.Steps {
		if err := g.report(ctx, v.done()); err != nil {
			return err
		}
	}
	for i := range nShards {
		if err := g.skipIfOver(ctx, v, i, all); err != nil {
			return err
		}
	}
	return nil
}

// skipIfOver ends the move of shard i if other disks of this group have finished it, so that the
// other side will never take part again. Unless the group is excused, that is an error.
func (g *guard) skipIfOver(ctx context.Context, v *view, i int,
	all map[int]shardctrler.Standing) (err error) {
	num := v.config.Num
	excused, finished := num <= v.excused, all[g.gid].Done >= num
	switch v.states[i] {
	case Leaving:
		if excused && (finished || all[v.config.Shards[i]].Done >= num) {
			_, err = g.rsm.Propose(ctx, op{Kind: forget, Shard: i, Num: num})
		}
	case Awaiting:
		// A sender that has not finished still has its copy, which is better than none. A sender
		// that has never reported may have been shut down under an earlier release.
		from := g.previousOwner(ctx, i, num)
		if from == ctrlerGID || all[from].Done < num && !(finished && all[from].Steps == 0) {
			return nil
		}
		if excused {
			_, err = g.rsm.Propose(ctx, op{Kind: recreate, Shard: i, Num: num})
			return err
		}
		err = g.rsm.Read(ctx, func() {}) // the shard may have arrived since v
		now := g.view.Load()
		if err == nil && now.config.Num == num && now.states[i] == Awaiting {
			err = errLostShard
		}
	}
	return err
}

// done returns the last configuration whose moves the group has finished.
func (v *view) done() int {
	if settled(v.states) {
		return v.config.Num
	}
	return v.config.Num - 1
}
