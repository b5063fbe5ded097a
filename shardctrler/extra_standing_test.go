package shardctrler

import (
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// A tenure is the time for which a group holds a shard: from the configuration that gives it the
// shard, until the one that gives the shard to another group.
type tenure struct{ gid, from, until int }

// tenures returns the tenures of each shard, in order.
func tenures(m *extended) (all [NShards][]tenure) {
	for _, c := range m.configs {
		for shard, gid := range c.Shards {
			last := len(all[shard]) - 1
			if gid == 0 || last >= 0 && all[shard][last].gid == gid {
				continue
			}
			if last >= 0 {
				all[shard][last].until = c.Num
			}
			all[shard] = append(all[shard], tenure{gid, c.Num, math.MaxInt})
		}
	}
	return all
}

// handedOver reports whether a group has reported the end of all its tenures.
func handedOver(m *extended, gid int) bool {
	for _, ts := range tenures(m) {
		for _, t := range ts {
			if t.gid == gid && m.standings[gid].Done < t.until {
				return false
			}
		}
	}
	return true
}

// needOf returns why a group's disks must be kept, or "" if they may be deleted.
func needOf(m *extended, gid int) string {
	present := func(gid int) bool { return m.latest().Groups[gid] != nil }
	silent := func(gid int) bool { return m.standings[gid].Steps == 0 && !present(gid) }
	arrived := func(t tenure) bool { return m.standings[t.gid].Done >= t.from }
	switch {
	case m.servers[gid] == nil:
		return "it has never joined"
	case present(gid):
		return "it has not left"
	case !silent(gid) && !handedOver(m, gid):
		return "it has a shard"
	}
	for _, ts := range tenures(m) {
		for i, t := range ts {
			if t.gid != gid {
				continue
			}
			if i > 0 && !silent(ts[i-1].gid) && m.standings[ts[i-1].gid].Done < t.from {
				return "a sender waits for its answer"
			}
			later := ts[i+1:]
			last := !slices.ContainsFunc(later, func(t tenure) bool { return t.gid == gid })
			if silent(gid) && last && !slices.ContainsFunc(later, arrived) {
				return "nobody has reported one of its shards"
			}
		}
	}
	return ""
}

// eachHistory calls check with machines whose groups 1 to 4 come, go and report at random.
func eachHistory(check func(r *rand.Rand, m *extended)) {
	for seed := range uint64(150) {
		r, m := rand.New(rand.NewPCG(seed, 2)), newExtended()
		for range 12 {
			gid := 1 + r.IntN(4)
			m.Apply(op{Kind: []kind{join, leave, leave, move}[r.IntN(4)], GID: gid,
				GIDs: []int{gid}, Groups: map[int][]string{gid: {"a"}}, Shard: r.IntN(NShards)})
			for gid := 1; gid <= 4; gid++ {
				done := max(m.latest().Num-r.IntN(3), 0)
				m.standings[gid] = Standing{r.Uint64N(3), r.Int64N(3), done, r.IntN(done + 2)}
			}
			check(r, m)
		}
	}
}

func TestGroupIsDispensableOnceNobodyNeedsIt(t *testing.T) {
	needs := map[string]bool{}
	eachHistory(func(_ *rand.Rand, m *extended) {
		for gid := 1; gid <= 4; gid++ {
			need, got := needOf(m, gid), m.Read(op{Kind: dispensable, GID: gid})
			require.Equal(t, need == "", got.Dispensable, "group %d, %q: %v", gid, need, m)
			needs[need] = true
		}
	})
	require.Len(t, needs, 6)
}

func TestClusterIsReplacedOnlyIfItHasNoShard(t *testing.T) {
	outcomes := map[string]bool{}
	eachHistory(func(r *rand.Rand, m *extended) {
		gid, latest := 1+r.IntN(4), m.latest().Num
		o := op{Kind: report, GID: gid, Cluster: 1 + r.Uint64N(2), Steps: r.Int64N(5),
			Num: r.IntN(latest + 2), Excused: r.IntN(latest + 2)}
		old, all := m.standings[gid], maps.Clone(m.standings)
		want, outcome := old, "same"
		switch {
		case old.Cluster == o.Cluster:
		case old.Steps == 0 && needOf(m, gid) == "":
			want, outcome = Standing{o.Cluster, 0, latest, max(old.Excused, latest)}, "retired"
		case old.Cluster == 0 || handedOver(m, gid):
			want, outcome = Standing{o.Cluster, 0, old.Done, max(old.Excused, old.Done)}, "new"
		default:
			outcome = "refused"
		}
		outcomes[outcome] = true
		reply := result{Err: "ErrClaimed", About: gid}
		if outcome != "refused" {
			steps := o.Steps
			if o.Excused < want.Excused {
				steps = min(steps, 1)
			}
			want.Steps, want.Done = max(want.Steps, steps), max(want.Done, min(o.Num, latest))
			all[gid], reply = want, result{Standings: &map[int]Standing{gid: want}}
		}
		require.Equal(t, reply, m.Apply(o), "%s: %+v by %+v", outcome, old, o)
		require.Equal(t, all, m.standings, "%s: %+v by %+v", outcome, old, o)
	})
	require.Len(t, outcomes, 4)
}

// A log of version 2 must be replayed with the outcomes that it had when it was written.
func TestVersion2RefusesAClaimWhileTheGroupHasAShardFromTheStart(t *testing.T) {
	outcomes := map[bool]bool{}
	eachHistory(func(r *rand.Rand, m *extended) {
		gid, cluster := 1+r.IntN(4), 1+r.Uint64N(2)
		always := false
		for shard := range NShards {
			owned := 0
			for _, c := range m.configs {
				if c.Shards[shard] == gid {
					owned++
				}
			}
			always = always || owned == m.latest().Num
		}
		want, reply := m.standings[gid], result{Err: "ErrClaimed", About: gid}
		granted := !always || want.Cluster == 0 || want.Cluster == cluster
		if outcomes[granted] = true; granted {
			want, reply = Standing{Cluster: cluster}, result{}
		}
		require.Equal(t, reply, m.applyV2(op{Kind: claim, GID: gid, Cluster: cluster}), "%v", m)
		require.Equal(t, want, m.standings[gid])
	})
	require.Len(t, outcomes, 2)
}

func TestLossIsAcceptedForAnyValidGroupAndCluster(t *testing.T) {
	for gid := -1; gid <= 2; gid++ {
		for cluster := range uint64(3) {
			want := result{}
			if gid < 1 || cluster == 0 {
				want = result{Err: "ErrBadGroup", About: gid}
			}
			o := op{Kind: acceptLoss, GID: gid, Cluster: cluster}
			require.Equal(t, want, newExtended().Apply(o), "%+v", o)
		}
	}
}
