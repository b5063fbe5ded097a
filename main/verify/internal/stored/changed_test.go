package stored

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft"
	"6.824/raft/rsm"
)

// builds are the versions of a program that differ in one type. The first writes, and each reads.
var builds = []struct {
	name    string
	run     func(t *testing.T, write bool)
	refused bool
}{
	{"first", runBuild[struct{ Account, Amount int }], false},
	{"unchanged", runBuild[struct{ Account, Amount int }], false},
	{"inserted", runBuild[struct{ Account, Fee, Amount int }], false},
	{"reordered", runBuild[struct{ Amount, Account int }], false},
	{"widened", runBuild[struct{ Account, Amount *int64 }], false},
	{"removed", runBuild[struct{ Account int }], true},
	{"renamed", runBuild[struct{ Account, Cents int }], true},
	{"narrowed", runBuild[struct{ Account, Amount int8 }], true},
	{"retyped", runBuild[struct {
		Account int
		Amount  bool
	}], true},
}

func TestChangedTypeIsReadByNameOrRefused(t *testing.T) {
	dir := t.TempDir()
	self, err := os.Executable()
	require.NoError(t, err)
	for i, b := range builds {
		switch os.Getenv("STORED_BUILD") {
		case b.name:
			wantRefusal = b.refused
			slog.SetDefault(slog.New(slog.DiscardHandler))
			b.run(t, i == 0)
		case "":
			cmd := exec.Command(self, "-test.run=^"+t.Name()+"$")
			cmd.Dir, cmd.Env = dir, append(os.Environ(), "STORED_BUILD="+b.name)
			out, err := cmd.CombinedOutput()
			require.NoError(t, err, "%s: %s", b.name, out)
		}
	}
}

var wantRefusal bool

// A place stores a value on a disk if write is set, and returns what the disk has.
type place func(t *testing.T, disk *raft.Persister, write bool) (any, error)

func runBuild[T any](t *testing.T, write bool) {
	var v T
	gob.RegisterName("deposit", v)
	if write {
		require.NoError(t, json.Unmarshal([]byte(`{"Account":1,"Amount":1000}`), &v))
	}
	// All pointer types share one compiled copy of package rsm, which saves seconds.
	nested := &map[string][]T{"a": {v, v}, "b": {v}}
	for name, use := range map[string]place{
		"operation": inSession(v, -1), "result": inSession(v, 1),
		"nested operation": inSession(nested, -1), "nested result": inSession(nested, 1),
		"any operation": inSession[any](v, -1), "any result": inSession[any](v, 1),
		"state": inState(v), "command": inRaft(v),
		"message": inMessage(v), "any message": inMessage([]any{v}),
	} {
		synctest.Test(t, func(t *testing.T) {
			disk := raft.MakePersister()
			state, _ := os.ReadFile(name + ".state")
			snapshot, _ := os.ReadFile(name + ".snapshot")
			disk.Save(state, snapshot)
			got, err := use(t, disk, write)
			synctest.Wait()
			if wantRefusal {
				require.ErrorContains(t, err, "Amount", name)
				require.Equal(t, string(state), string(disk.ReadRaftState()), name)
				require.Equal(t, string(snapshot), string(disk.ReadSnapshot()), name)
				return
			}
			require.NoError(t, err, name)
			text, _ := json.Marshal(got)
			require.Contains(t, string(text), `"Amount":1000`, name)
			if write {
				require.NoError(t, os.WriteFile(name+".state", disk.ReadRaftState(), 0o600))
				require.NoError(t, os.WriteFile(name+".snapshot", disk.ReadSnapshot(), 0o600))
			}
		})
	}
}

// mirror is a machine that returns each operation, and stores its state as the README shows.
type mirror[Op, State any] struct{ State State }

func (m *mirror[Op, State]) Apply(op Op) Op { return op }

func (m *mirror[Op, State]) Capture() func() ([]byte, error) {
	return func() ([]byte, error) { return json.Marshal(m) }
}

func (m *mirror[Op, State]) Restore(b []byte) error { return json.Unmarshal(b, m) }

func startMirror[Op, State any](t *testing.T, m *mirror[Op, State], disk *raft.Persister,
	limit int) *rsm.Server[Op, Op] {
	s := rsm.Start(m, rsm.Config{Servers: []*labrpc.ClientEnd{nil}, Persister: disk,
		MaxRaftState: limit})
	t.Cleanup(s.Kill)
	time.Sleep(time.Second)
	return s
}

// inSession reads by repeating a request, whose result comes from the log or from a snapshot.
func inSession[T any](v T, limit int) place {
	return func(t *testing.T, disk *raft.Persister, write bool) (any, error) {
		s := startMirror(t, &mirror[T, int]{}, disk, limit)
		if err := s.Raft().OpenErr(); err != nil {
			return nil, err
		}
		file := fmt.Sprint(reflect.TypeFor[T]().Kind(), limit, ".session")
		if write {
			id, err := s.Open(t.Context(), 0)
			require.NoError(t, err)
			require.NoError(t, os.WriteFile(file, fmt.Append(nil, id), 0o600))
		}
		request := rsm.Request{Seq: 1}
		id, _ := os.ReadFile(file)
		require.NoError(t, json.Unmarshal(id, &request.Session))
		return s.Submit(t.Context(), request, v)
	}
}

func inState[T any](v T) place {
	return func(t *testing.T, disk *raft.Persister, _ bool) (any, error) {
		m := &mirror[int, T]{v}
		s := startMirror(t, m, disk, 1)
		_, _ = s.Propose(t.Context(), 1)
		return m, s.Raft().OpenErr()
	}
}

func inRaft(v any) place {
	return func(t *testing.T, disk *raft.Persister, _ bool) (any, error) {
		applied := make(chan raft.ApplyMsg, 10)
		rf := raft.Make([]*labrpc.ClientEnd{nil}, 0, disk, applied)
		t.Cleanup(rf.Kill)
		time.Sleep(time.Second)
		rf.Start(v)
		for rf.OpenErr() == nil {
			if m := <-applied; m.Command != nil {
				return m.Command, nil
			}
		}
		return nil, rf.OpenErr()
	}
}

// toDisk is a transport that leaves its request on a disk.
type toDisk struct{ *raft.Persister }

func (d toDisk) Carry(_ string, request []byte, _ func([]byte, error)) {
	d.SaveRaftState(bytes.Clone(request))
}

type inbox[T any] struct{ Got T }

func (b *inbox[T]) Tell(v *T) { b.Got = *v }

func inMessage[T any](v T) place {
	return func(_ *testing.T, disk *raft.Persister, write bool) (any, error) {
		method := reflect.TypeFor[inbox[T]]().Name() + ".Tell"
		if write {
			labrpc.NewEnd("a", "b", toDisk{disk}).Send(method, &v)
		}
		b, server := new(inbox[T]), labrpc.MakeServer()
		server.AddService(labrpc.MakeService(b))
		_, err := server.Handle(method, disk.ReadRaftState(), true,
			func(_, _ any) error { return nil })
		return b, err
	}
}
