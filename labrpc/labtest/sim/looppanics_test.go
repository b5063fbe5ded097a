package sim

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/loop"
)

// startLoop starts a machine with a loop whose events are functions. launch must arrange for run to
// be called.
func startLoop(w *World, launch func(run func())) *loop.Loop[func()] {
	var events *loop.Loop[func()]
	turn := func(_ time.Duration, batch []func()) (time.Duration, bool) {
		for _, f := range batch {
			f()
		}
		return loop.Never, true
	}
	w.AddMachine("a", func(p *Process) (stop func()) {
		events = loop.New[func()](p)
		launch(func() { events.Run(turn) })
		return events.Close
	}).Start()
	return events
}

func breakFragile() { (*Fragile)(nil).Break(nil, nil) }

func TestCallerOfALoopRecoversFromItsPanic(t *testing.T) {
	res, _ := runOnce(t, func(w *World) {
		recovered := make(chan any, 1)
		events := startLoop(w, func(run func()) {
			supervise := func() (value any) {
				defer func() { value = recover() }()
				run()
				return nil
			}
			go func() { recovered <- supervise() }()
		})
		events.Post(func() { panic("the disk has failed") })
		require.Equal(w, "the disk has failed", <-recovered)

		w.Machine("a").Crash(disk.Keep)
		require.False(w, events.Wait(nil), "Close releases those that wait")
	})
	require.Nil(t, res.Violation)
}

// This test also shows that Go still calls [unrecovered.Error]. If it does not, the process dies.
func TestUnrecoveredPanicOfALoopFailsTheRun(t *testing.T) {
	for name, scenario := range map[string]func(w *World){
		"the goroutine is the loop": func(w *World) {
			startLoop(w, func(run func()) { go run() }).Post(breakFragile)
			w.Sleep(time.Minute)
		},
		"an actor runs the loop": func(w *World) {
			startLoop(w, func(run func()) { w.Go("b", func(*Actor) { run() }) }).Post(breakFragile)
			w.Sleep(time.Minute)
		},
		"the caller panics again": func(w *World) {
			logAndPanic := func(run func()) {
				defer func() { panic(recover()) }()
				run()
			}
			startLoop(w, func(run func()) { go logAndPanic(run) }).Post(breakFragile)
			w.Sleep(time.Minute)
		},
		"a deferred function lets the scenario return": func(w *World) { awaitUnwinding(w) },
		"an actor's deferred function lets the scenario return": func(w *World) {
			stopped := make(chan struct{})
			startLoop(w, func(run func()) {
				w.Go("b", func(*Actor) {
					defer time.Sleep(time.Millisecond)
					defer close(stopped)
					run()
				})
			}).Post(breakFragile)
			<-stopped
		},
		"a deferred function lets the scenario fail": func(w *World) {
			awaitUnwinding(w)
			w.Violate("the loop goes on", "", "it has stopped")
		},
	} {
		t.Run(name, func(t *testing.T) {
			res, _ := runOnce(t, scenario)
			require.NotNil(t, res.Violation)
			require.Equal(t, NoPanic, res.Violation.Check)
			require.Regexp(t, `panicked: assignment to entry in nil map\n.*\(\*Fragile\).Break\(`,
				res.Violation.Failure.What.String())
			require.Less(t, res.Ended, time.Second)
		})
	}
}

// awaitUnwinding makes a loop panic, and returns while its caller's deferred functions run.
func awaitUnwinding(w *World) {
	stopped := make(chan struct{})
	events := startLoop(w, func(run func()) {
		go func() {
			defer time.Sleep(time.Millisecond)
			defer close(stopped)
			run()
		}()
	})
	events.Post(breakFragile)
	<-stopped
}

func TestPanicOfALoopAfterItsCrashIsIgnored(t *testing.T) {
	res, _ := runOnce(t, func(w *World) {
		events := startLoop(w, func(run func()) { go run() })
		events.Post(func() {
			time.Sleep(time.Second)
			breakFragile()
		})
		w.Sleep(time.Millisecond)
		w.Machine("a").Crash(disk.Keep)
		require.False(w, events.Wait(nil))
	})
	require.Nil(t, res.Violation)
}
