package quote_test

import (
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/internal/quote"
	"6.824/labrpc/labtest/sim"
)

func TestPanicOfAnAssertionIsQuotedAtItsCaller(t *testing.T) {
	quotes := quote.Panic("a", `goroutine 7 [running]:
panic({0x1, 0x2})
	/go/src/runtime/panic.go:1 +0x1
course/raft.assertf(0x0)
	/src/raft/util.go:9 +0x1
course/raft.(*Raft).trim.func1()
	/src/raft/raft.go:30 +0x1`)
	line := quotes[0].Lines[0]
	require.Equal(t, []any{"raft.go", 30, "trim"}, []any{line.File, line.Line, line.Func})
	require.True(t, quotes[0].InText, "without the source, the traceback says as much")
}

func spin(stop *sync.Mutex) {
	for !stop.TryLock() {
	}
}

func TestEndlessLoopIsQuoted(t *testing.T) {
	var stop sync.Mutex
	stop.Lock()
	defer stop.Unlock()
	o := sim.Run(t, sim.Config{Limit: time.Hour, Patience: 50 * time.Millisecond},
		func(w *sim.World) {
			w.AddMachine("a", func(*sim.Process) func() { go spin(&stop); return nil }).Start()
			w.Sleep(time.Second)
		})
	require.Len(t, o.FrozenAt, 1, o.Frozen)
	require.Equal(t, "spin", o.FrozenAt[0].Lines[0].Func)
	require.Equal(t, "a spins here:", o.FrozenAt[0].Heading.String())
}

func TestPanicInADependencyIsQuotedAtItsCaller(t *testing.T) {
	quotes := quote.Panic("a", `goroutine 7 [running]:
panic({0x1, 0x2})
	/go/src/runtime/panic.go:1 +0x1
go.uber.org/zap/zapcore.(*CheckedEntry).Write(0x0)
	/mod/go.uber.org/zap@v1.14.0/zapcore/entry.go:230 +0x1
course/raft.(*Raft).Start()
	/src/raft/raft.go:30 +0x1`)
	require.Equal(t, "Start", quotes[0].Lines[0].Func)
}
