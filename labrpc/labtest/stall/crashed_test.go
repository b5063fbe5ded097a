package stall_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/stall"
	"6.824/labrpc/labtest/standin/clock"
	"6.824/labrpc/labtest/standin/sync"
)

// poll starts a goroutine that ignores Kill, and counts its turns.
func poll(turns *atomic.Int64, pause func()) {
	go func() {
		for {
			pause()
			turns.Add(1)
		}
	}()
}

func atSite() { time.Sleep(ms); stall.At(site("poll", "Lock", 1)) }

func TestGoroutinesOfCrashedServerStop(t *testing.T) {
	var loop clock.Loop
	for name, c := range map[string]struct {
		daemons, observed bool
		pause             func()
		least, most       int64 // turns in the ten seconds after the crash
	}{
		"without Kill":   {daemons: true, pause: atSite},
		"ignoring Kill":  {pause: atSite, least: 100, most: 100},
		"in a sleep":     {daemons: true, pause: func() { time.Sleep(clock.Late(ms)) }, most: 1},
		"in a busy loop": {daemons: true, pause: loop.Turn, most: 8},
		"observed":       {observed: true, pause: atSite, least: 9999, most: 10000},
	} {
		var turns atomic.Int64
		run(t, sim.Config{Learners: true, Daemons: c.daemons}, func(w *sim.World) {
			if c.observed {
				w.ObserveKilled()
			}
			m := w.AddMachine("s", func(*sim.Process) func() { poll(&turns, c.pause); return nil })
			m.Start()
			w.Sleep(10*ms + ms/2)
			m.Crash(disk.Lose)
			before := turns.Load()
			w.Sleep(10 * time.Second)
			if after := turns.Load() - before; before == 0 || after < c.least || after > c.most {
				t.Errorf("%s: %d turns before the crash, and %d after it", name, before, after)
			}
		})
	}
}

func TestTimersOfCrashedServerStop(t *testing.T) {
	var turns atomic.Int64
	var again func()
	again = func() {
		turns.Add(1)
		time.AfterFunc(ms, stall.Go(site("again", "AfterFunc", 1), again))
	}
	run(t, sim.Config{Learners: true, Daemons: true}, func(w *sim.World) {
		m := w.AddMachine("s", func(*sim.Process) func() { again(); return nil })
		m.Start()
		w.Sleep(10*ms + ms/2)
		m.Crash(disk.Lose)
		w.Sleep(time.Second)
	})
	require.EqualValues(t, 11, turns.Load())
}

func TestCrashedServerReleasesPackageLevelLock(t *testing.T) {
	var global sync.Mutex
	var turns atomic.Int64
	o := run(t, sim.Config{Learners: true, Daemons: true}, func(w *sim.World) {
		m := w.AddMachine("s", func(*sim.Process) func() {
			poll(&turns, func() { global.Lock(); atSite(); global.Unlock() })
			return nil
		})
		m.Start()
		w.Sleep(10*ms + ms/2)
		m.Crash(disk.Lose)
		w.Sleep(time.Second)
		m.Start()
		w.Sleep(time.Second)
	})
	require.Nil(t, o.Violation)
	require.Greater(t, turns.Load(), int64(900))
}

func TestGoroutinesOfKilledDaemonStop(t *testing.T) {
	var killed, other atomic.Int64
	run(t, sim.Config{}, func(w *sim.World) {
		kill := stall.Daemon(func() { poll(&killed, atSite) })
		poll(&other, atSite)
		kill()
		w.Sleep(time.Second)
	})
	require.EqualValues(t, 100, killed.Load())
	require.Greater(t, other.Load(), int64(1000))
}
