package rsm

import (
	"encoding/json"
	"log/slog"
	"reflect"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"6.824/labgob"
	"6.824/raft"
)

// A stateEncoding is a way to encode a state.
type stateEncoding struct {
	marshal   func(any) ([]byte, error)
	unmarshal func([]byte, any) error
}

var (
	inJSON = stateEncoding{json.Marshal, json.Unmarshal}
	inGob  = stateEncoding{labgob.Marshal, labgob.Unmarshal}
)

// keeper has the methods of a machine whose state never changes.
type keeper struct {
	encoding stateEncoding
	state    any // points into the machine that embeds the keeper
	mayDrop  []string
}

func (k *keeper) Apply(int) int          { return 0 }
func (k *keeper) MayDrop() []string      { return k.mayDrop }
func (k *keeper) Restore(b []byte) error { return k.encoding.unmarshal(b, k.state) }

func (k *keeper) Capture() func() ([]byte, error) {
	return func() ([]byte, error) { return k.encoding.marshal(k.state) }
}

type (
	sumState   struct{ Count, Sum int }
	totalState struct{ Count, Total int }
	sumKeeper  struct {
		keeper
		sumState
	}
	totalKeeper struct {
		keeper
		totalState
	}
)

func keepSum(e stateEncoding, state sumState) *sumKeeper {
	m := &sumKeeper{sumState: state}
	m.keeper = keeper{e, &m.sumState, nil}
	return m
}

func keepTotal(e stateEncoding, mayDrop ...string) *totalKeeper {
	m := &totalKeeper{}
	m.keeper = keeper{e, &m.totalState, mayDrop}
	return m
}

// diskOf returns a disk with a snapshot of a machine.
func diskOf(t *testing.T, m Machine[int, int]) *raft.Persister {
	disk := raft.MakePersister()
	s := alone(t, m, disk, 1)
	_, err := s.Propose(t.Context(), 0)
	require.NoError(t, err)
	synctest.Wait()
	s.Kill()
	return disk
}

func TestRenamedFieldOfTheStateStopsTheReplica(t *testing.T) {
	for _, e := range []stateEncoding{inJSON, inGob} {
		synctest.Test(t, func(t *testing.T) {
			disk := diskOf(t, keepSum(e, sumState{1, 1000}))
			before := disk.Copy()
			err := alone(t, keepTotal(e, "Other"), disk, 1).Raft().OpenErr()
			require.ErrorContains(t, err, `MayDrop() []string { return []string{"Other", "Sum"} }`)
			require.Equal(t, before.ReadRaftState(), disk.ReadRaftState())
			require.Equal(t, before.ReadSnapshot(), disk.ReadSnapshot())

			follower := alone(t, keepTotal(e), raft.MakePersister(), -1)
			require.ErrorContains(t, follower.restore(disk.ReadSnapshot()), `"Sum"`)

			for _, name := range []string{"Sum", "*"} {
				m := keepTotal(e, name)
				s := alone(t, m, disk.Copy(), 1)
				require.NoError(t, s.Read(t.Context(), func() {}))
				require.Equal(t, totalState{Count: 1}, m.totalState)
			}
		})
	}
}

// totalKeeperV2 reads the renamed field with a new version.
type totalKeeperV2 struct{ *totalKeeper }

func (m totalKeeperV2) Formats() (int, map[int]Format[int]) {
	return 2, map[int]Format[int]{1: NewFormat[int, int](m.Apply, func(b []byte) error {
		var old sumState
		err := json.Unmarshal(b, &old)
		m.totalState = totalState{old.Count, old.Sum}
		return err
	})}
}

func TestNewVersionMayRenameFieldsOfTheState(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := totalKeeperV2{keepTotal(inJSON)}
		s := alone(t, m, diskOf(t, keepSum(inJSON, sumState{1, 1000})), 1)
		require.NoError(t, s.Read(t.Context(), func() {}))
		require.Equal(t, totalState{1, 1000}, m.totalState)
	})
}

// A snapshot without fields has the envelope that earlier releases wrote.
func TestSnapshotWithoutFieldsOpensAndGetsThem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		envelopeOf := func(disk *raft.Persister) int {
			h, _, err := cutHeader(disk.ReadSnapshot())
			require.NoError(t, err)
			return h.envelope
		}
		old := keepSum(inJSON, sumState{1, 1000})
		old.mayDrop = []string{"*"}
		disk := diskOf(t, old)
		require.Equal(t, envelopeVersion, envelopeOf(disk))
		require.NoError(t, alone(t, keepTotal(inJSON), disk.Copy(), 1).Err())

		m := keepSum(inJSON, sumState{})
		s := alone(t, m, disk, 1)
		_, err := s.Propose(t.Context(), 0)
		require.NoError(t, err)
		synctest.Wait()
		require.Equal(t, sumState{1, 1000}, m.sumState)
		require.Equal(t, envelopeWithFields, envelopeOf(disk))
	})
}

// checkAgainst checks a state of the machine old against the type of a later machine.
func checkAgainst(t *testing.T, e stateEncoding, old, state, later any, from snapshotSource) error {
	b, err := e.marshal(state)
	require.NoError(t, err)
	m := machineTypeOf(later)
	return m.checkFields(machineTypeOf(old).fields, b, from)
}

func TestWhichChangesOfAStateLoseAField(t *testing.T) {
	type (
		Sums   struct{ Count, Sum int }
		Totals struct{ Count, Total int }
		Others struct{ Count, Sum int }
		tree   struct {
			Sum      int
			Children []*tree
		}
		newTree struct {
			Root     *newTree
			Children []*newTree
		}
		tagged struct {
			Sum int `json:"sum"`
		}
		sameTag struct {
			Total int `json:"sum"`
		}
		settings struct{ Verbose bool }
	)
	sums := Sums{1, 2}
	for name, tc := range map[string]struct {
		old, state, later any // state is old, if nil
		inJSON, inGob     string
	}{
		"added and reordered": {old: sums, later: struct{ Sum, New, Count int }{}},
		"another type's name": {old: sums, later: &Others{}},
		"removed":             {sums, nil, struct{ Count int }{}, "Sum", "Sum"},
		"unexported":          {sums, nil, struct{ Count, sum int }{}, "Sum", "Sum"},
		"in a map": {struct{ M map[string][]*Sums }{map[string][]*Sums{"a": {&sums}}}, nil,
			struct{ M map[string][]Totals }{}, "M.Sum", "M.Sum"},
		"in a machine that is a map": {map[int]Sums{1: sums}, nil, map[int]Totals{}, "Sum", "Sum"},
		"in the second of two fields": {struct{ A, B Sums }{sums, sums}, nil, struct {
			A Sums
			B Totals
		}{}, "B.Sum", "B.Sum"},
		"in a recursive type": {tree{Sum: 1}, nil, newTree{}, "Sum", "Sum"},
		"behind an unexported field": {struct{ s *Sums }{}, sums, struct{ s Totals }{},
			"s.Sum", "s.Sum"},
		"a setting that is not stored": {struct {
			Sums
			config settings
		}{}, sums, struct {
			Sums
			config struct{}
		}{}, "", ""},
		"a lock that is not stored": {struct {
			sync.Mutex
			Sum int
		}{}, sums, sums, "", ""},
		"moved into an embedded struct":   {old: sums, later: struct{ *Sums }{}},
		"moved out of an embedded struct": {struct{ Sums }{sums}, nil, sums, "", "Sums"},
		"another tag": {sums, nil, struct {
			tagged
			Count int
		}{}, "Sum", ""},
		"another name with the same tag": {tagged{1}, nil, sameTag{}, "", "Sum"},
	} {
		if tc.state == nil {
			tc.state = tc.old
		}
		for e, want := range map[*stateEncoding]string{&inJSON: tc.inJSON, &inGob: tc.inGob} {
			err := checkAgainst(t, *e, tc.old, tc.state, tc.later, ownDisk)
			if want == "" {
				require.NoError(t, err, name)
			} else {
				require.ErrorContains(t, err, `fields ["`+want+`"]`, name)
			}
		}
	}
}

func TestLeaderMayHaveANewFieldWhileItIsZero(t *testing.T) {
	type (
		before struct{ N int }
		after  struct {
			N    int
			Rate float64
			Tags []string `json:",omitzero"`
		}
	)
	check := func(state after, from snapshotSource) error {
		return checkAgainst(t, inJSON, after{}, state, before{}, from)
	}
	require.NoError(t, check(after{N: 1}, anyServer))
	require.ErrorContains(t, check(after{Rate: 0.5}, anyServer), `["Rate"]`)
	require.ErrorContains(t, check(after{Tags: []string{""}}, anyServer), `["Tags"]`)
	require.ErrorContains(t, check(after{N: 1}, ownDisk), `["Rate"]`)
}

func TestOnlyFieldsThatMayBeStateAreListed(t *testing.T) {
	type loop []loop
	require.Nil(t, listFields(reflect.TypeFor[struct {
		mu      sync.Mutex
		logger  *slog.Logger
		disk    *raft.Persister
		loop    loop
		Observe func()
	}]()))
}

func TestDamagedListOfFieldsCausesNoPanic(t *testing.T) {
	m := machineTypeOf(sumState{})
	for _, stored := range []stateFields{{nil}, {{{Holds: []int{-1, 0, 9}}}}} {
		require.NoError(t, m.checkFields(stored, nil, ownDisk))
	}
}
