package adapt

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
)

// A server comes back with what it had saved when it crashed. What its goroutines save after its
// death is lost, even if they go on while the next one runs.
func TestPersisterSurvivesItsServer(t *testing.T) {
	suite := labtest.Suite{Name: "adapt", Scenarios: []labtest.Scenario{{
		Name: "TestPersisterSurvivesItsServer",
		Run: func(w *sim.World) {
			var found []string
			m := w.AddMachine("server", func(p *sim.Process) func() {
				persister := Persister[persister2018](p, raft.MakePersister())
				found = append(found,
					string(persister.ReadRaftState())+"/"+string(persister.ReadSnapshot()))
				persister.SaveStateAndSnapshot([]byte("begun"), []byte("s"))
				time.AfterFunc(2*time.Second, func() {
					persister.SaveStateAndSnapshot([]byte("went on"), []byte("t"))
				})
				return func() { persister.SaveStateAndSnapshot([]byte("in Kill"), nil) }
			})
			m.Start()
			w.Sleep(time.Second)
			m.Crash(disk.Lose)
			w.Sleep(3 * time.Second) // it goes on meanwhile
			m.Start()
			w.Sleep(3 * time.Second)
			m.Crash(disk.Lose)
			m.Start()
			require.Equal(w, []string{"/", "begun/s", "went on/t"}, found)
		},
	}}}
	suite.Test(t)
}

// What a Persister reports as saved is on the machine's disk, with all that may happen there.
func TestPersisterOnDisk(t *testing.T) {
	suite := labtest.Suite{Name: "adapt", Scenarios: []labtest.Scenario{{
		Name: "TestPersisterOnDisk",
		Run: func(w *sim.World) {
			var found []string
			m := w.AddMachine("server", func(p *sim.Process) func() {
				ours := raft.NewPersister(file{v: p.Open()})
				persister := Persister[telling](p, ours)
				found = append(found, string(persister.ReadRaftState()))
				for _, state := range []string{"one", "two", "three"} {
					persister.SaveStateAndSnapshot([]byte(state), nil)
					Saved(persister) // which lab makes a part of the method
				}
				return nil
			})
			m.Disk().CrashAtWrite(2, disk.Lose)
			m.Start()
			w.Sleep(time.Second)
			require.False(w, m.Up())
			m.Start()
			require.Len(w, found, 2)
			require.Contains(w, []string{"one", "two"}, found[1])
		},
	}}}
	suite.Test(t)
}

type telling struct{ persister2018 }

func (*telling) TellsSaved() {}

// file is a raft.Storage of one file.
type file struct {
	raft.Storage // panics
	v            *disk.Volume
}

func (f file) Append(b []byte) error { return f.v.Append("state", b) }
func (f file) Sync() error           { return f.v.Sync() }
func (f file) Replace(state, _ []byte) error {
	if err := f.v.Replace(map[string][]byte{"state": state}); err != nil {
		return fmt.Errorf("%w: %w", raft.ErrDead, err)
	}
	return nil
}

func (f file) State() []byte {
	b, _ := f.v.Read("state")
	return b
}

func (f file) Snapshot() []byte  { return nil }
func (f file) StateSize() int    { return f.v.Size("state") }
func (f file) SnapshotSize() int { return 0 }
