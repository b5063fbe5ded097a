package identity

import (
	"log/slog"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/raft/consensus"
)

// The server under test is number 2. Its disk has term 3 and 4 entries, of which 2 are committed.
const me, term, lastIndex, commitIndex, timeout = 2, 3, 4, 2, 300 * time.Millisecond

var tentative, final = clusterID{5, false}, clusterID{5, true}

type server struct {
	*Checker
	log strings.Builder
}

// newServer returns one of a number of voters, or a server that waits to be added if that is 0.
func newServer(voters int, r Record, change ...func(*Config)) *server {
	s, members := &server{}, consensus.Servers(voters)
	if voters == 1 {
		members.Voters[0] = me
	}
	node, err := consensus.New(
		consensus.Config{ID: me, Members: members, Rand: rand.New(rand.NewPCG(1, 1))},
		consensus.Restored{HardState: consensus.HardState{Term: term, VotedFor: -1},
			SnapshotIndex: commitIndex, SnapshotTerm: 1,
			Entries: []consensus.Entry{{Term: 1}, {Term: 1}}})
	if err != nil {
		panic(err)
	}
	config := Config{Server: me, ElectionTimeout: timeout, Heartbeat: timeout / 3,
		MaxTransferBytes: 10, MaxSnapshotBytes: 20,
		Logger: slog.New(slog.NewTextHandler(&s.log, nil))}
	for _, f := range change {
		f(&config)
	}
	r.name, r.server, r.initialSize = "name", me, voters
	s.Checker = NewChecker(r, node, config)
	s.TakeRecord()
	return s
}

func withLeases(c *Config) { c.LeaseDrift = 0.1 }

// from returns the header of a sound peer with the same record.
func (s *server) from(peer int) header {
	h, _ := decodeHeader(s.Header(peer))
	h.from, h.to, h.watermarks = peer, me, nil
	return h
}

func (s *server) admits(h header, isReply bool) bool {
	return s.admitHeader(envelope{h.from, h.encode(), isReply, notLeading})
}

// abstains reports whether the server drops requests for votes and their replies at a time.
func (s *server) abstains(t *testing.T, now time.Duration) bool {
	s.SetTime(now)
	text := s.from(0).encode()
	admitted := s.AdmitRequest(0, &consensus.RequestVoteArgs{Header: text})
	require.Equal(t, admitted, s.AdmitReply(0, &consensus.RequestVoteReply{Header: text}))
	require.True(t, s.AdmitRequest(0, &consensus.AppendEntriesArgs{Header: text}))
	return !admitted
}

// configure appends a configuration to the server's log. All IDs have one byte.
func (s *server) configure(voters, learners, old []byte) {
	var data []byte
	for _, ids := range [][]byte{voters, learners, old} {
		data = append(append(data, byte(len(ids))), ids...)
	}
	s.node.Step(0, consensus.Receive{Msg: &consensus.AppendEntriesArgs{Term: term,
		PrevLogIndex: lastIndex, PrevLogTerm: 1,
		Entries: consensus.EntriesOf(consensus.Entry{Term: term, NoOp: true, Data: data})}})
	s.Update()
}

func TestDiskMustBelongToTheArguments(t *testing.T) {
	for id := -1; id <= 3; id++ {
		for _, join := range []bool{false, true} {
			got, err := Resolve(nil, Config{Server: id, Peers: 3, Join: join, Cluster: "a"})
			require.Equal(t, join || 0 <= id && id < 3, err == nil)
			require.True(t, err != nil ||
				got.ID() == ID{"a", 0, id} && join == (got.InitialSize() == 0))
		}
		for _, names := range [][3]string{ // stored, given, result
			{"a", "a", "a"}, {"a", "", "a"}, {"", "a", "a"}, {"a", "b", ""}, {"b", "a", ""},
		} {
			stored := &Record{name: names[0], server: 1, cluster: final, initialSize: 5}
			got, err := Resolve(stored, Config{Server: id, Peers: 3, Join: true,
				Cluster: names[1]})
			if id != 1 || names[2] == "" {
				require.ErrorIs(t, err, ErrIdentity)
				continue
			}
			require.Equal(t, ID{names[2], final.number, 1}, got.ID())
			require.Equal(t, 5, got.InitialSize())
		}
	}
	lost, err := Decode(newServer(3, Record{}).MarkLost())
	require.NoError(t, err)
	_, err = Resolve(lost, Config{Server: me})
	require.ErrorIs(t, err, ErrLostState)
}

func TestNameAndSaltEachChangeTheClustersNumber(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		numbers := map[uint64]bool{newClusterNumber("a", 1): true, newClusterNumber("b", 1): true,
			newClusterNumber("a", 2): true}
		time.Sleep(time.Nanosecond)
		require.Len(t, numbers, 3)
		require.NotContains(t, numbers, newClusterNumber("a", 1))
	})
}

func TestLeadersClusterIDIsFinalAfterItsFirstCommit(t *testing.T) {
	for _, before := range []clusterID{{}, tentative, final} {
		s := newServer(1, Record{cluster: before})
		s.Update()
		require.Equal(t, before, s.from(0).cluster, "a follower draws none")
		s.node.Step(time.Second, consensus.Tick{})
		s.Update()
		drawn := s.record.cluster
		require.True(t, drawn == before && before.number != 0 ||
			before.number == 0 && drawn.number != 0 && !drawn.final)
		require.Equal(t, drawn != before, s.NeedsWrite())
		s.node.Step(time.Second, consensus.Propose{})
		s.node.Step(time.Second, s.node.Take(false).Written)
		s.Update()
		require.Equal(t, clusterID{drawn.number, true}, s.from(0).cluster)
	}
}

// A server claims only what its disk has, and entries only together with the final cluster ID.
func TestOwnWatermarkIsDurable(t *testing.T) {
	s := newServer(3, Record{cluster: tentative})
	claims := func(now time.Duration, commit, written int, writing bool) int {
		s.SetTime(now)
		s.BeforeSend(&consensus.Status{Term: term, Leader: -1, CommitIndex: commit, LastIndex: 20,
			Unwritten: 20 - written}, writing)
		h, _ := decodeHeader(s.Header(0))
		require.Equal(t, term, h.watermarks.of(me).term)
		return h.watermarks.of(me).index
	}
	require.Zero(t, claims(0, 5, 9, false))
	require.False(t, s.NeedsWrite(), "its own watermark is no news")
	s.setCluster(final)
	require.Zero(t, claims(0, 5, 9, false))
	s.TakeRecord()
	require.Zero(t, claims(0, 5, 9, true))
	require.Zero(t, claims(0, 0, 9, false))
	require.Equal(t, 5, claims(0, 5, 9, true))
	require.Equal(t, 5, claims(timeout/6-1, 12, 9, false), "it rises once in half a heartbeat")
	require.Equal(t, 9, claims(timeout/6, 12, 9, false))
	require.Equal(t, 9, claims(time.Second, 1, 9, false), "it never falls")
}

// The first watermark of a voter is saved at once, and higher ones once in saveInterval.
func TestWatermarksOfVotersAreSavedAndPassedOn(t *testing.T) {
	s := newServer(5, Record{cluster: final, watermarks: watermarks{{9, 1, 1}}})
	hears := func(now time.Duration, marks ...watermark) (urgent, saved bool) {
		h := s.from(0)
		h.watermarks = marks
		s.SetTime(now)
		require.True(t, s.admits(h, false))
		return s.NeedsWrite(), s.TakeRecord() != nil
	}
	for i, step := range []struct {
		now           time.Duration
		mark          watermark
		urgent, saved bool
	}{
		{0, watermark{me, 1, 1}, false, false}, {0, watermark{7, 1, 1}, false, false},
		{0, watermark{0, 0, 0}, false, false}, {0, watermark{0, 1, 0}, true, true},
		{0, watermark{4, 1, 1}, true, true}, {0, watermark{3, 1, 1}, true, true},
		{saveInterval - 1, watermark{0, 2, 0}, false, false},
		{saveInterval, watermark{0, 1, 0}, false, true},
		{time.Minute, watermark{0, 2, 0}, false, false},
		{time.Minute, watermark{0, 1, 7}, false, true},
	} {
		urgent, saved := hears(step.now, step.mark)
		require.Equal(t, []bool{step.urgent, step.saved}, []bool{urgent, saved}, "step %d", i)
	}
	passed := func() watermarks { h, _ := decodeHeader(s.Header(1)); return h.watermarks }
	require.Equal(t, watermarks{{0, 2, 7}, {4, 1, 1}, {3, 1, 1}}, passed())
	s.configure([]byte{0, me}, []byte{3}, []byte{4})
	require.Equal(t, watermarks{{0, 2, 7}, {4, 1, 1}}, passed(), "a learner may lose its disk")
	require.Zero(t, s.from(1).initialSize)

	s = newServer(3, Record{})
	urgent, _ := hears(0, watermark{0, 1, 0})
	require.False(t, urgent, "a server that has had no leader leaves its disk empty")
}

// The disk has the longest lease that a leader may hold, before the server answers that leader.
func TestLeasePromiseOutlivesARestart(t *testing.T) {
	for _, promised := range []time.Duration{0, timeout - 1, timeout, timeout + 1} {
		s := newServer(3, Record{cluster: final, leasePromise: promised}, withLeases)
		require.Equal(t, promised > timeout, s.abstains(t, timeout))
		require.Equal(t, max(promised, timeout), s.record.leasePromise)
		require.Equal(t, promised < timeout, s.TakeRecord() != nil)
		s.SetTime(timeout + 1)
		require.True(t, s.admits(s.from(1), false))
		require.False(t, s.abstains(t, timeout+1))
		require.Equal(t, timeout, s.record.leasePromise)
		require.Equal(t, promised > timeout, s.NeedsWrite())
	}
}

// Almost every message has the header of the one before.
func TestRepeatedHeaderIsNeitherEncodedNorDecoded(t *testing.T) {
	s := newServer(3, Record{cluster: final})
	h := s.from(0)
	h.watermarks = watermarks{{0, 1, 1}}
	m := &consensus.AppendEntriesArgs{Header: h.encode()}
	require.Zero(t, testing.AllocsPerRun(10, func() {
		s.AdmitRequest(0, m)
		s.Update()
		s.BeforeSend(&consensus.Status{Term: term}, false)
		s.Header(0)
	}))
}
