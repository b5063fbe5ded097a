package raft

import (
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labgob"
	"6.824/labrpc"
)

type storedPut struct {
	Key string
	N   int
}

func init() { labgob.RegisterName("stored.put", storedPut{}) }

// storedState returns the disk of a single peer after two terms. Release b045d1c wrote v1, and
// 4ec09759 wrote v2 and, with a learner, v3.
func storedState(t *testing.T, version string) (state, snapshot []byte) {
	state, err := os.ReadFile("testdata/stored/" + version + ".state")
	require.NoError(t, err)
	return state, []byte("snapshot")
}

func TestStatesOfReleasesOpen(t *testing.T) {
	for version, learners := range map[string][]int{"v1": nil, "v2": nil, "v3": {5}} {
		synctest.Test(t, func(t *testing.T) {
			disk := MakePersister()
			disk.Save(storedState(t, version))
			want := []any{7, "值", []byte{0xff, 0}, storedPut{"k", -1}}
			for term := 2; term <= 3; term++ {
				applied := make(chan ApplyMsg, 20)
				rf := Make([]*labrpc.ClientEnd{nil}, 0, disk, applied)
				defer rf.Kill()
				require.NoError(t, rf.Err(), version)
				time.Sleep(time.Second)
				_, next, _ := rf.Start(term)
				require.Equal(t, term+1, next, version)
				want = append(want, term)
				time.Sleep(time.Second)
				rf.Kill()
				require.Equal(t, "snapshot", string((<-applied).Snapshot), version)
				var got []any
				for len(applied) > 0 {
					if m := <-applied; m.Command != nil {
						got = append(got, m.Command)
					}
				}
				require.Equal(t, want, got, version)
				members, _ := rf.Members()
				require.ElementsMatch(t, learners, members.Learners, version)
				require.NotZero(t, rf.Identity().Cluster, version)
				require.Equal(t, rf.Identity(), requireWholeState(t, disk).label.identity())
			}
		})
	}
}

func TestOlderVersionsTellTornFromDamaged(t *testing.T) {
	for _, version := range []string{"v1", "v2", "v3"} {
		t.Run(version, func(t *testing.T) {
			state, snapshot := storedState(t, version)
			checkDamage(t, state, snapshot)
		})
	}
}
