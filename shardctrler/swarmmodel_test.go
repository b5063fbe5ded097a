package shardctrler_test

import (
	"hash/maphash"
	"maps"
	"math"
	"reflect"
	"slices"

	"github.com/anishathalye/porcupine"

	"6.824/raft/rsm"
	sc "6.824/shardctrler"
)

// model is a controller on one machine that never fails.
type model struct {
	configs   []sc.Config
	servers   map[int][]string // by gid, for each group that has ever joined
	standings map[int]sc.Standing
	lastWrite map[int]int // by user: the Seq of its last write that was executed
}

var swarmModel = porcupine.Model{
	Init: func() any {
		return model{[]sc.Config{{Groups: map[int][]string{}}}, map[int][]string{},
			map[int]sc.Standing{}, map[int]int{}}
	},
	Step:  func(state, q, a any) (bool, any) { return state.(model).step(q.(request), a) },
	Equal: reflect.DeepEqual,
	Hash:  func(state any) uint64 { return state.(model).hash() },
}

var hashSeed = maphash.MakeSeed()

// hash tells most states apart, which saves the checker from comparing them.
func (m model) hash() uint64 {
	sum := maphash.Comparable(hashSeed, m.latest().Shards) + uint64(len(m.configs))
	for gid, s := range m.standings {
		sum += maphash.Comparable(hashSeed, s) * uint64(gid)
	}
	for user, seq := range m.lastWrite {
		sum += maphash.Comparable(hashSeed, [2]int{user, seq})
	}
	return sum
}

// step reports whether output is a correct answer to q, and returns the next state. A write with
// an unknown result that comes after its user's next write stands for one that was never executed.
func (m model) step(q request, output any) (correct bool, next model) {
	a, answered := output.(answer)
	unknown := !answered || a.Fate == perhapsExecuted
	if a.Fate == notExecuted {
		return true, m
	}
	if !q.ReadOnly() {
		if q.Seq < m.lastWrite[q.User] {
			return unknown, m
		}
		m = model{slices.Clip(m.configs), maps.Clone(m.servers), maps.Clone(m.standings),
			maps.Clone(m.lastWrite)}
		m.lastWrite[q.User] = q.Seq
	}
	if refusals := m.refusals(q); len(refusals) > 0 {
		return unknown || slices.Contains(refusals, a.Refusal), m
	}
	want := m.execute(q)
	return unknown || a.Refusal == "" && reflect.DeepEqual(want, a.Value), m
}

func (m *model) latest() sc.Config { return m.configs[len(m.configs)-1] }

func (m *model) present(gid int) bool { return m.latest().Groups[gid] != nil }

// has reports whether the controller has the configuration of a pin.
func (m *model) has(pin sc.Config) bool {
	return pin.Num == 0 ||
		pin.Num > 0 && pin.Num < len(m.configs) && reflect.DeepEqual(m.configs[pin.Num], pin)
}

// refusals returns the texts of all errors that apply to q. The controller may return any of them.
func (m *model) refusals(q request) (texts []string) {
	refuse := func(err error, applies bool) {
		if applies {
			texts = append(texts, err.Error())
		}
	}
	refuse(rsm.ErrTooLarge, q.TooLarge)
	obeysPin := q.Method == query || q.Method == standings || q.Method == report
	if obeysPin && !m.has(q.Pin) {
		return []string{sc.ErrWrongCluster.Error()}
	}
	switch q.Method {
	case join:
		refuse(sc.ErrBadGroup, len(q.Groups) == 0)
		for gid, servers := range q.Groups {
			refuse(sc.ErrBadGroup, gid <= 0 || len(servers) == 0)
			refuse(sc.ErrGroupExists, m.present(gid))
		}
	case leave:
		refuse(sc.ErrBadGroup, len(q.GIDs) == 0)
		for _, gid := range q.GIDs {
			refuse(sc.ErrNoGroup, !m.present(gid))
		}
	case move:
		refuse(sc.ErrBadShard, q.Shard < 0 || q.Shard >= sc.NShards)
		refuse(sc.ErrNoGroup, !m.present(q.GID))
	case replace:
		refuse(sc.ErrBadGroup, len(q.Servers) == 0)
		refuse(sc.ErrNoGroup, !m.present(q.GID))
	case relocate:
		refuse(sc.ErrBadGroup, len(q.Servers) == 0)
		refuse(sc.ErrNoGroup, m.servers[q.GID] == nil)
	case dispensable:
		refuse(sc.ErrNoGroup, m.servers[q.GID] == nil)
	case acceptLoss:
		refuse(sc.ErrBadGroup, q.GID <= 0 || q.Standing.Cluster == 0)
	case report, claim:
		owner := m.standings[q.GID].Cluster
		refuse(sc.ErrClaimed, owner != 0 && owner != q.Standing.Cluster &&
			!m.retiredSilently(q.GID) && !m.handedOver(q.GID))
	}
	return texts
}

// execute carries out a valid request, and returns its result, or nil if it has none.
func (m *model) execute(q request) any {
	next := m.latest()
	next.Groups = maps.Clone(next.Groups)
	switch q.Method {
	case join:
		maps.Copy(next.Groups, q.Groups)
		maps.Copy(m.servers, q.Groups)
		return m.add(balanced(next))
	case leave:
		for _, gid := range q.GIDs {
			delete(next.Groups, gid)
		}
		return m.add(balanced(next))
	case move:
		next.Shards[q.Shard] = q.GID
		return m.add(next)
	case replace:
		next.Groups[q.GID], m.servers[q.GID] = q.Servers, q.Servers
		return m.add(next)
	case relocate:
		if m.present(q.GID) && !slices.Equal(m.servers[q.GID], q.Servers) {
			next.Groups[q.GID] = q.Servers
			m.add(next)
		}
		m.servers[q.GID] = q.Servers
	case report:
		return m.report(q.GID, q.Standing)
	case claim:
		m.report(q.GID, sc.Standing{Cluster: q.Standing.Cluster})
	case acceptLoss:
		m.standings[q.GID] = sc.Standing{Cluster: q.Standing.Cluster, Steps: 1,
			Done: m.standings[q.GID].Done, Excused: next.Num}
	case query:
		if q.Num >= 0 && q.Num < len(m.configs) {
			return m.configs[q.Num]
		}
		return next
	case locate:
		return m.servers[q.GID]
	case standings:
		return withoutZeros(m.standings)
	case dispensable:
		return m.dispensable(q.GID)
	}
	return nil
}

func (m *model) add(c sc.Config) (num int) {
	c.Num = len(m.configs)
	m.configs = append(m.configs, c)
	return c.Num
}

// balanced divides the shards. The documentation leaves open which of the best divisions it is,
// except that Config.Balanced returns the same. So this only verifies that it is one of them.
func balanced(before sc.Config) sc.Config {
	after := before.Balanced()
	owned, owns, moved := map[int]int{}, map[int]int{}, 0
	for shard, gid := range after.Shards {
		owned[before.Shards[shard]]++
		owns[gid]++
		if gid != before.Shards[shard] {
			moved++
		}
	}
	n := len(before.Groups)
	ok := owns[0] == sc.NShards
	if n > 0 {
		share, larger := sc.NShards/n, sc.NShards%n
		assigned, mayStay, aboveShare := 0, 0, 0
		ok = true
		for gid := range before.Groups {
			ok = ok && (owns[gid] == share || owns[gid] == share+1)
			assigned += owns[gid]
			mayStay += min(owned[gid], share)
			if owned[gid] > share {
				aboveShare++
			}
		}
		mayStay += min(aboveShare, larger)
		ok = ok && assigned == sc.NShards && moved == sc.NShards-mayStay
	}
	if !ok {
		panic("not an even division with the fewest moves: " + after.String())
	}
	return after
}

// report merges a report that is not refused into a group's standing, and returns that.
func (m *model) report(gid int, s sc.Standing) sc.Standing {
	now, latest := m.standings[gid], m.latest().Num
	if s.Cluster != now.Cluster {
		if m.retiredSilently(gid) {
			now.Done = latest
		}
		now.Cluster, now.Steps = s.Cluster, 0
		now.Excused = max(now.Excused, now.Done)
	}
	if s.Excused < now.Excused {
		s.Steps = min(s.Steps, 1)
	}
	now.Steps = max(now.Steps, s.Steps)
	now.Done = max(now.Done, min(s.Done, latest))
	m.standings[gid] = now
	return now
}

// A tenure is the time for which a group holds a shard: from the configuration that assigns it,
// until the one that assigns it to another group.
type tenure struct{ gid, from, until int }

// tenures returns those of a shard in order. The first is that of gid 0.
func (m *model) tenures(shard int) []tenure {
	all := []tenure{{0, 0, math.MaxInt}}
	for _, c := range m.configs {
		if last, gid := &all[len(all)-1], c.Shards[shard]; gid != 0 && gid != last.gid {
			last.until = c.Num
			all = append(all, tenure{gid, c.Num, math.MaxInt})
		}
	}
	return all
}

func (m *model) begun(t tenure) bool { return m.standings[t.gid].Done >= t.from }
func (m *model) ended(t tenure) bool { return m.standings[t.gid].Done >= t.until }

// handedOver reports whether a group has reported the end of all its tenures.
func (m *model) handedOver(gid int) bool {
	for shard := range sc.NShards {
		for _, t := range m.tenures(shard) {
			if t.gid == gid && !m.ended(t) {
				return false
			}
		}
	}
	return true
}

// silent reports whether a group has left without ever reporting.
func (m *model) silent(gid int) bool { return !m.present(gid) && m.standings[gid].Steps == 0 }

func (m *model) retiredSilently(gid int) bool {
	return m.servers[gid] != nil && m.silent(gid) && m.dispensable(gid)
}

// dispensable reports whether a group has left, has handed over all its shards, and no sender
// waits for its answer. For a silent group, a later owner must have reported each shard.
func (m *model) dispensable(gid int) bool {
	if m.present(gid) || !m.silent(gid) && !m.handedOver(gid) {
		return false
	}
	for shard := range sc.NShards {
		all, traced := m.tenures(shard), true
		for i, t := range all[1:] {
			sender := all[i]
			if t.gid == gid && !m.silent(sender.gid) && !m.ended(sender) {
				return false
			}
			traced = t.gid != gid && (traced || m.begun(t))
		}
		if m.silent(gid) && !traced {
			return false
		}
	}
	return true
}

// withoutZeros returns a copy without the zero standings, which mean the same as missing ones.
func withoutZeros(all map[int]sc.Standing) map[int]sc.Standing {
	kept := map[int]sc.Standing{}
	maps.Copy(kept, all)
	maps.DeleteFunc(kept, func(_ int, s sc.Standing) bool { return s == sc.Standing{} })
	return kept
}
