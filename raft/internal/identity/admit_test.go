package identity

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/raft/consensus"
)

// eachPairOfClusters calls f with all relations between a server's cluster and a sender's.
func eachPairOfClusters(f func(own, theirs clusterID, nameSum uint32)) {
	for _, own := range []clusterID{{}, tentative, final} {
		for _, theirs := range []clusterID{{}, {4, false}, {4, true}, tentative, final, {6, false},
			{6, true}} {
			for _, nameSum := range []uint32{0, 1, 1<<32 - 1} { // added to the server's
				f(own, theirs, nameSum)
			}
		}
	}
}

// A server refuses proven strangers and those who know more of its disk than it has. It stops only
// if the latter are of its own cluster, or it has asked them, or it has nobody else to ask.
func TestClusterAndDiskDecideWhoIsAdmitted(t *testing.T) {
	marks := []watermark{{me, 0, 0}, {me, term, 0}, {me, term + 1, 0}, {me, term, lastIndex},
		{me, term, lastIndex + 1}}
	eachPairOfClusters(func(own, theirs clusterID, nameSum uint32) {
		for i := range 4 * len(marks) {
			mark, isReply, voters := marks[i/4], i%2 == 0, []int{1, 3}[i/2%2]
			s := newServer(voters, Record{cluster: own})
			s.hadLeader = true
			h := s.from(0)
			h.cluster, h.nameSum, h.watermarks = theirs, h.nameSum+nameSum, watermarks{mark}
			same := own.number != 0 && own.number == theirs.number
			var admitted, stops, abstains bool
			switch {
			case !same && (nameSum != 0 || own.final && theirs.final):
			case !same && own.final:
				admitted = isReply
			case mark.term <= term && mark.index <= lastIndex && (mark.index == 0 || own.final):
				admitted = true
			case same || own.number == 0:
				stops = same || isReply || voters == 1
				abstains = !stops
			}
			for range 2 {
				got := []bool{s.admits(h, isReply), s.Err() != nil, s.abstainUntil > 0}
				if got[0] != admitted || got[1] != stops || got[2] != abstains {
					t.Fatalf("%+v of %d voters, %+v, reply %v: %v", own, voters, h, isReply, got)
				}
			}
			if stops {
				require.ErrorIs(t, s.Err(), ErrLostState)
			}
		}
	})
}

// Stray requests can't keep a new server out of elections.
func TestServerAbstainsOnceForThreeTimeouts(t *testing.T) {
	s := newServer(3, Record{})
	h := s.from(1)
	h.watermarks = watermarks{{me, term + 1, 0}}
	for _, now := range []time.Duration{timeout, 2 * timeout} {
		s.SetTime(now)
		require.False(t, s.admits(h, false))
	}
	require.True(t, s.abstains(t, 4*timeout-1))
	require.False(t, s.abstains(t, 4*timeout))
}

func TestClusterIDComesFromAPresentLeader(t *testing.T) {
	eachPairOfClusters(func(own, theirs clusterID, nameSum uint32) {
		for i := range 9 {
			s, leads := newServer(3, Record{cluster: own}), term-1+i/3
			h := s.from(0)
			h.cluster, h.nameSum, h.watermarks = theirs, h.nameSum+nameSum, watermarks{{1, 1, 0}}
			text := h.encode()
			admitted := s.AdmitRequest(0, []consensus.Message{
				&consensus.AppendEntriesArgs{Term: leads, Header: text},
				&consensus.InstallSnapshotArgs{Term: leads, Header: text},
				&consensus.RequestVoteArgs{Term: leads, Header: text},
			}[i%3])
			want := own
			if admitted && !own.final &&
				(own.number != 0 && own.number == theirs.number || i%3 < 2 && leads >= term) {
				want = theirs
			}
			require.Equal(t, want, s.from(1).cluster, "%+v, %+v, case %d", own, h, i)
			require.Equal(t, admitted && (!theirs.final || theirs.number == want.number),
				len(s.record.watermarks) > 0, "only another cluster's watermarks are ignored")
			if admitted && !own.final { // the same header, but now from a leader
				s.AdmitRequest(0, &consensus.AppendEntriesArgs{Term: term, Header: text})
				require.Equal(t, theirs, s.record.cluster)
			}
		}
	})
}

// A server stops for a wrong address only if it has called itself, or shares its ID.
func TestMessageMustHaveTheRightAddresses(t *testing.T) {
	eachPairOfClusters(func(own, theirs clusterID, nameSum uint32) {
		for i := range 3 * 3 * 3 * 2 {
			s, from := newServer(5, Record{cluster: own}), me-1+i%3
			h := s.from(me - 1 + i/3%3)
			h.to, h.cluster, h.nameSum = me-1+i/9%3, theirs, h.nameSum+nameSum
			h.initialSize *= i / 27
			if h.from == from && h.to == me {
				continue
			}
			stops := h.from == from && from == me && nameSum == 0 && own.number == theirs.number &&
				h.initialSize > 0
			if s.AdmitRead(from, h.encode()) || stops != (s.Err() != nil) ||
				stops != (s.log.Len() == 0) {
				t.Fatalf("%+v, %+v from %d: %v", own, h, from, s.Err())
			}
		}
	})
}

func TestRefusalsAreLoggedAtALimitedRate(t *testing.T) {
	s := newServer(3, Record{})
	for i, now := range []time.Duration{0, warnInterval - 1, warnInterval, 2*warnInterval - 1} {
		s.SetTime(now)
		require.False(t, s.AdmitRead(0, []string{"", "\xff"}[i%2]))
		require.Equal(t, 1+i/2, strings.Count(s.log.String(), "malformed header from server 0"))
	}
	require.True(t, s.AdmitRequest(0, &consensus.AppendEntriesArgs{}), "the program's own call")
}

// A server stops if a majority of its list of peers and one of a longer list need not overlap, or
// if it waits to be added to a cluster that it has founded.
func TestListsOfPeersMustAgree(t *testing.T) {
	for _, own := range []clusterID{{}, tentative, final} {
		for _, mine := range []int{0, 3, 4, 5} {
			for theirs := range 9 {
				s := newServer(mine, Record{cluster: own})
				h := s.from(0)
				h.initialSize = theirs
				differ := mine != theirs && mine > 0 && theirs > 0
				stops := differ && !own.final && mine/2+1 <= theirs-(theirs/2+1) ||
					mine == 0 && own.number == 0 && me < theirs
				require.Equal(t, !differ && !stops, s.admits(h, false), "%d and %d", mine, theirs)
				require.Equal(t, stops, s.Err() != nil, "%+v, %d and %d", own, mine, theirs)
			}
		}
	}
}

func TestLeaseSettingsMustAgree(t *testing.T) {
	for lease, text := range map[leaseSettings]string{
		{}: "no leases", {timeout, 0.2}: "LeaseDrift 0.2", {timeout + 1, 0.1}: "300.000001ms",
	} {
		s := newServer(3, Record{}, withLeases)
		h := s.from(0)
		h.lease = lease
		require.False(t, s.admits(h, false))
		require.Contains(t, s.log.String(), text)
	}
	s := newServer(3, Record{}, func(c *Config) { c.ElectionTimeout *= 2 })
	require.True(t, s.admits(newServer(3, Record{}).from(0), false), "no leases, no matter")
}

// Until it has had a leader, a server stops if the replies of half of the voters disagree with it
// within an election timeout.
func TestServerStopsIfNoMajorityAcceptsIt(t *testing.T) {
	for name, tc := range map[string]struct {
		between func(*server)
		stops   bool
	}{
		"in time":        {func(s *server) { s.SetTime(timeout - 1) }, true},
		"too late":       {func(s *server) { s.SetTime(timeout) }, false},
		"withdrawn":      {func(s *server) { s.admits(s.from(0), true) }, false},
		"another agrees": {func(s *server) { s.admits(s.from(3), true) }, true},
		"no leader yet": {func(s *server) {
			s.BeforeSend(&consensus.Status{Leader: -1}, false)
		}, true},
		"had a leader": {func(s *server) {
			s.BeforeSend(&consensus.Status{Leader: 0}, false)
			s.BeforeSend(&consensus.Status{Leader: -1}, false)
		}, false},
	} {
		s := newServer(4, Record{cluster: final})
		objection := func(from int) header {
			h := s.from(from)
			h.lease.drift = 0.1
			return h
		}
		require.True(t, s.admits(s.from(0), true))
		s.AdmitRefusal(0, objection(0).encode())
		s.AdmitRefusal(0, objection(0).encode())
		s.AdmitRefusal(7, objection(7).encode())
		s.admits(objection(1), false)
		require.NoError(t, s.Err(), "only the replies of different voters count")
		tc.between(s)
		s.AdmitRefusal(1, objection(1).encode())
		require.Equal(t, tc.stops, s.Err() != nil, name)
	}

	s := newServer(1, Record{cluster: final})
	h := s.from(me)
	h.watermarks = watermarks{{me, term + 1, 0}}
	s.admits(h, true)
	require.NotContains(t, s.Err().Error(), "disagree", "a proven mistake is reported as it is")
}

// A follower would drop such data forever, so it stops. Whole entries are not buffered.
func TestPresentLeaderMustKeepToTheLimits(t *testing.T) {
	type appendArgs = consensus.AppendEntriesArgs
	type chunkArgs = consensus.InstallSnapshotArgs
	for i := range 3 * 2 {
		leads, beyond := term-1+i/2, i%2
		entries := func(count, size int) consensus.Entries {
			one := []consensus.Entry{{Data: make([]byte, size+beyond)}}
			return consensus.EntriesOf(slices.Repeat(one, count)...)
		}
		for m, limited := range map[consensus.Message]bool{
			&appendArgs{Term: leads, Entries: entries(1, 10), More: true}: true,
			&appendArgs{Term: leads, Entries: entries(1, 9), Offset: 1}:   true,
			&chunkArgs{Term: leads, Data: []byte{0}, Offset: 19 + beyond}: true,
			&appendArgs{Term: leads, Entries: entries(1, 10)}:             false,
			&appendArgs{Term: leads, Entries: entries(2, 10), More: true}: false,
			&appendArgs{Term: leads, More: true}:                          false,
		} {
			s := newServer(3, Record{cluster: final})
			*HeaderOf(m) = s.from(0).encode()
			stops := limited && beyond > 0 && leads >= term
			require.Equal(t, !stops, s.AdmitRequest(0, m), "%+v", m)
			require.Equal(t, stops, errors.Is(s.Err(), ErrSettings), "%+v", m)
		}
	}
}

// Of all who lack the cluster's ID, only a former member with a short log gets a reply, to its
// pre-vote.
func TestOnlyARemovedServersPreVoteNeedsNoClusterID(t *testing.T) {
	type request = consensus.RequestVoteArgs
	for name, spoil := range map[string]func(*request, *header){
		"":                func(*request, *header) {},
		"a vote":          func(m *request, _ *header) { m.PreVote = false },
		"a long log":      func(m *request, _ *header) { m.LastLogIndex++ },
		"a voter":         func(m *request, h *header) { m.CandidateID, h.from = 0, 0 },
		"a learner":       func(m *request, h *header) { m.CandidateID, h.from = 3, 3 },
		"another sender":  func(_ *request, h *header) { h.from++ },
		"another name":    func(_ *request, h *header) { h.nameSum++ },
		"another cluster": func(_ *request, h *header) { h.cluster = clusterID{6, true} },
		"other settings":  func(_ *request, h *header) { h.cluster, h.lease.drift = final, 0.1 },
		"malformed":       func(m *request, _ *header) { m.Header = "\xff" },
	} {
		s := newServer(5, Record{cluster: final})
		s.configure([]byte{0, me}, []byte{3}, nil)
		m, h := &request{CandidateID: 4, PreVote: true, LastLogIndex: commitIndex - 1}, s.from(4)
		h.cluster = clusterID{}
		spoil(m, &h)
		m.Header = h.encode() + m.Header
		require.Equal(t, name == "", s.AdmitRequest(m.CandidateID, m), name)
	}
}
