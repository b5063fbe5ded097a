package bubble

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestFrozenClosureIsExplained(t *testing.T) {
	t.Parallel()
	b := &Bubble{Label: "frozen", Patience: time.Minute}
	out := b.Run(t, holdAMutexAcrossASleep)
	require.Contains(t, out.Frozen.String(),
		"wants the mutex in bubble.holdAMutexAcrossASleep.func1 (")
	require.Contains(t, out.Frozen.String(), "holds it in bubble.holdAMutexAcrossASleep (")
	require.Empty(t, out.Leaked)
}

func holdAMutexAcrossASleep() {
	var mu sync.Mutex
	mu.Lock()
	go func() {
		mu.Lock()
		defer mu.Unlock()
	}()
	time.Sleep(time.Second)
	mu.Unlock()
}

// This looks like a freeze but is none: a world that waits for a mutex of the whole process, while
// somebody else takes long with it.
func TestWorldThatWaitsForOthersIsNotFrozen(t *testing.T) {
	const patience = 10 * time.Second
	const long = 2 * dumpsForProof * patience / 100
	work := func() {
		for began := time.Now(); time.Since(began) < long; {
		}
	}
	for name, hold := range map[string]func(held chan<- bool, mu *sync.Mutex){
		"beside all worlds": func(held chan<- bool, mu *sync.Mutex) {
			mu.Lock()
			defer mu.Unlock()
			held <- true
			work()
		},
		"by its helpers": func(held chan<- bool, mu *sync.Mutex) {
			mu.Lock()
			defer mu.Unlock()
			held <- true
			var helpers sync.WaitGroup
			helpers.Go(work)
			helpers.Wait()
		},
		"asleep": func(held chan<- bool, mu *sync.Mutex) {
			mu.Lock()
			defer mu.Unlock()
			held <- true
			time.Sleep(long)
		},
		"in another world": func(held chan<- bool, mu *sync.Mutex) {
			var late atomic.Bool
			time.AfterFunc(long, func() { late.Store(true) })
			(&Bubble{Label: "other", Patience: time.Minute}).Run(t, func() {
				mu.Lock()
				defer mu.Unlock()
				held <- true
				for !late.Load() { // no time passes in here
				}
			})
		},
		"in another world that goes on for a while": func(held chan<- bool, mu *sync.Mutex) {
			other := &Bubble{Label: "other", Patience: time.Minute}
			other.Run(t, func() {
				mu.Lock()
				defer mu.Unlock()
				held <- true
				for _, d := range []time.Duration{5 * patience / 100, long} {
					for began := cpuTime(); cpuTime()-began < d; {
					}
					other.Step()
				}
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			var mu sync.Mutex // as a package may have one for what it computes once
			held := make(chan bool, 1)
			over := make(chan bool)
			go func() { hold(held, &mu); close(over) }()
			<-held
			b := &Bubble{Label: "waits", Patience: patience}
			out := b.Run(t, func() {
				slept := make(chan bool)
				go func() { time.Sleep(time.Second); close(slept) }()
				mu.Lock()
				defer mu.Unlock()
				<-slept
			})
			require.Zero(t, out)
			<-over
		})
	}
}

// A traceback that was cut off may lack the goroutine that is at work. So if it shows none, that
// proves no freeze, and costs no patience on a busy machine.
func TestCutOffTracebackProvesNothing(t *testing.T) {
	defer func(most int) { maxDumpBytes = most }(maxDumpBytes)
	maxDumpBytes = 1 << 16
	defer func() { cpuTime = processTime }()
	cpuTime = func() time.Duration { return processTime() / 50 }
	b := &Bubble{Label: "many", Patience: 100 * time.Millisecond}
	out := b.Run(t, func() {
		over := make(chan bool)
		for range 5000 {
			go func() { <-over }()
		}
		var mu sync.Mutex
		mu.Lock()
		go func() { mu.Lock(); close(over) }()
		go func() {
			for began := processTime(); processTime()-began < 2*time.Second; {
			}
			mu.Unlock()
		}()
		<-over
	})
	require.Zero(t, out)
}

// Patience counts the processor time that a world had: a step that takes long because others use
// the processors is no freeze.
func TestPatienceOnBusyMachine(t *testing.T) {
	defer func() { cpuTime = processTime }()
	cpuTime = func() time.Duration { return processTime() / 50 }
	b := &Bubble{Label: "slow", Patience: 100 * time.Millisecond}
	out := b.Run(t, func() {
		for began := processTime(); processTime()-began < time.Second; {
		}
	})
	require.Zero(t, out)
}

// The commonest way to freeze: a method that locks calls another one that does.
func TestMutexLockedTwiceIsExplained(t *testing.T) {
	t.Parallel()
	b := &Bubble{Label: "twice", Patience: time.Minute}
	out := b.Run(t, func() { new(counter).addTwice() })
	require.Contains(t, out.Frozen.String(), "wants the mutex in bubble.(*counter).add (")
	require.Contains(t, out.Frozen.String(),
		"Does it already hold it, in bubble.(*counter).addTwice (")
}

type counter struct {
	mu sync.Mutex
	n  int
}

//go:noinline
func (c *counter) addTwice() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.add()
	c.add()
}

//go:noinline
func (c *counter) add() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.n++
}

// A look may come just when a helper has ended, and the holder is about to release the mutex.
func TestHandOverOutsideIsNoFreeze(t *testing.T) {
	b, s := &Bubble{}, freezeDetector{}
	b.id.Store("synctest bubble 1")
	look := func(atWork string) bool {
		return s.addDump(b, []goroutine{{id: "watch"}, {id: atWork, state: "runnable"},
			{id: "waiter", state: "sync.Mutex.Lock", bubble: "synctest bubble 1"}}, nil)
	}
	for range 2 * dumpsForProof {
		require.False(t, look("helper"))
	}
	require.False(t, look("holder"))
	require.True(t, look("one") || look("another"))
}
