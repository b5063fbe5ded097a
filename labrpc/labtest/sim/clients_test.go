package sim

import (
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
)

// Clerk is a client as students write it: it tries until it succeeds, and lets go of its mutex for
// the call.
type Clerk struct {
	mu  sync.Mutex
	end *labrpc.ClientEnd
}

func (ck *Clerk) Get() {
	ck.mu.Lock()
	defer ck.mu.Unlock()
	for {
		ck.mu.Unlock()
		ok := ck.end.Call("KV.Get", 1, new(int))
		ck.mu.Lock()
		if ok {
			return
		}
	}
}

// Clients that never give up are let go when the run is over. None of them is ended where it is:
// what it has deferred would not expect that, and an unlock of an unlocked mutex ends the process.
func TestClientsThatNeverGiveUp(t *testing.T) {
	for name, try := range map[string]func(end *labrpc.ClientEnd){
		"mutex": func(end *labrpc.ClientEnd) { (&Clerk{end: end}).Get() },
		"loop": func(end *labrpc.ClientEnd) {
			for !end.Call("KV.Get", 1, new(int)) {
			}
		},
		"pause": func(end *labrpc.ClientEnd) {
			for !end.Call("KV.Get", 1, new(int)) {
				time.Sleep(10 * time.Millisecond)
			}
		},
		"helper": func(end *labrpc.ClientEnd) {
			answer := make(chan bool)
			go func() {
				for !end.Call("KV.Get", 1, new(int)) {
				}
				answer <- true
			}()
			<-answer
		},
		"timeout": func(end *labrpc.ClientEnd) {
			for {
				answer := make(chan bool, 1)
				go func() { answer <- end.Call("KV.Get", 1, new(int)) }()
				select {
				case ok := <-answer:
					if ok {
						return
					}
				case <-time.After(50 * time.Millisecond):
				}
			}
		},
		"async": func(end *labrpc.ClientEnd) {
			for ok := false; !ok; {
				done := make(chan error)
				end.Go("KV.Get", 1, new(int), func(err error) { done <- err })
				ok = <-done == nil
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			res, _ := runOnce(t, func(w *World) {
				w.Go("client/0", func(a *Actor) {
					defer t.Error("the client has ended")
					try(a.Dial("nobody"))
				})
				w.Sleep(time.Second)
				w.Violate("the scenario's own", "", "enough")
				w.Yield()
			})
			require.Equal(t, "the scenario's own", res.Violation.Check)
			require.Empty(t, res.Frozen)
		})
	}
}

// A client that was let go stays in memory, in each of many thousand runs perhaps, but its world
// does not.
func TestClientsThatNeverGiveUpAreSmall(t *testing.T) {
	heap := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	const runs, disk = 50, 1 << 20
	before := heap()
	for range runs {
		res, _ := runOnce(t, func(w *World) {
			m := w.AddMachine("a", func(p *Process) func() {
				require.NoError(t, p.Open().Append("log", make([]byte, disk)))
				return nil
			})
			m.Start()
			w.Go("client/0", func(a *Actor) { (&Clerk{end: a.Dial("nobody")}).Get() })
			w.Sleep(time.Second)
		})
		requireOK(t, res)
	}
	require.Less(t, heap()-before, int64(runs*disk/10))
}

// What a process leaves behind is not let go: its Kill has forgotten it. It is named, and nothing
// stands still for it, whatever it does: while its machine is down, when there is a successor, and
// when the run is over.
func TestProcessThatNeverGivesUp(t *testing.T) {
	for name, try := range map[string]func(*Process){
		"call": func(p *Process) { (&Clerk{end: p.Dial("nobody")}).Get() },
		"write": func(p *Process) {
			for vol := p.Open(); ; time.Sleep(time.Millisecond) {
				for vol.Append("log", nil) != nil { // without a pause
				}
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			res, w := runOnce(t, func(w *World) {
				m := w.AddMachine("a", func(p *Process) func() {
					go try(p)
					return nil
				})
				m.Start()
				w.Sleep(time.Second)
				m.Crash(disk.Lose)
				w.Sleep(time.Second)
				m.Start()
				w.Sleep(time.Second)
			})
			require.Empty(t, res.Frozen)
			require.Equal(t, 3*time.Second, w.ending.at.Truncate(time.Second))
			require.ErrorContains(t, res.Violation, "nothing is left running")
			require.Regexp(t, `process"?: "?a\.1`, res.Violation.Failure.What.String())
			require.Regexp(t, `process"?: "?a\.2`, res.Violation.Failure.What.String())
		})
	}
}
