package sim

import (
	"bytes"
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
)

// Fragile is a service with a bug.
type Fragile struct{}

func (*Fragile) Break(*EchoArgs, *EchoReply) { counts["x"] = 1 }

var counts map[string]int // nobody has made it

// A panic in code that the kit calls is a violation, at once, with its text and where it was. The
// others go on: none of this ends the process.
func TestPanicsAreViolations(t *testing.T) {
	for name, c := range map[string]struct {
		where string
		boot  func(p *Process) (stop func())
		run   func(w *World)
	}{
		"handler": {
			where: "Fragile.Break at a",
			boot:  func(p *Process) func() { p.Serve(&Fragile{}); return nil },
			run: func(w *World) {
				w.Dial("client/0", "a").Call("Fragile.Break", &EchoArgs{}, &EchoReply{})
			},
		},
		"boot": {
			where: "the boot of a",
			boot:  func(*Process) func() { (*Fragile)(nil).Break(nil, nil); return nil },
		},
		"timer": {
			where: "a timer of a",
			boot: func(p *Process) func() {
				p.AfterFunc(time.Millisecond, func() { (*Fragile)(nil).Break(nil, nil) })
				return nil
			},
		},
		"stop": {
			where: "the stop of a",
			boot:  func(*Process) func() { return func() { (*Fragile)(nil).Break(nil, nil) } },
			run:   func(w *World) { w.Machine("a").Crash(disk.Lose) },
		},
		"stop when the run is over": {
			where: "the stop of a",
			boot:  func(*Process) func() { return func() { (*Fragile)(nil).Break(nil, nil) } },
			run:   func(w *World) { w.end() },
		},
		"callback of a call": {
			where: "a callback of the network",
			run: func(w *World) {
				done := func(error) { (*Fragile)(nil).Break(nil, nil) }
				w.Dial("client/0", "a").Go("A.B", 1, new(int), done)
			},
		},
		"hook": {
			where: "a callback of the network",
			run: func(w *World) {
				w.Net().Hook(func(*labrpc.Message) labrpc.Verdict {
					(*Fragile)(nil).Break(nil, nil)
					return labrpc.Verdict{}
				})
				w.Dial("client/0", "a").Call("A.B", 1, new(int))
			},
		},
		"check": {
			where: "a check",
			run: func(w *World) {
				w.OnEvent(func(e Event) {
					if e.Text == "now" {
						(*Fragile)(nil).Break(nil, nil)
					}
				})
				w.Logf("now")
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			res, _ := runOnce(t, func(w *World) {
				if c.boot == nil {
					c.boot = func(*Process) func() { return nil }
				}
				w.AddMachine("a", c.boot).Start()
				if c.run != nil {
					c.run(w)
				}
				w.Sleep(time.Minute)
			})
			require.NotNil(t, res.Violation)
			require.Equal(t, "no panic", res.Violation.Check)
			text := c.where + " panicked: assignment to entry in nil map\n"
			require.Contains(t, res.Violation.Failure.What.String(), text)
			require.Contains(t, res.Violation.Failure.What.String(), "sim.(*Fragile).Break(")
			require.Less(t, time.Duration(res.Ended), time.Second)
			require.Empty(t, res.Frozen)
		})
	}
}

// A handler's panic is told once: as a violation, and not in the log, too.
func TestPanicIsToldOnce(t *testing.T) {
	var log bytes.Buffer
	defer slog.SetDefault(slog.Default())
	slog.SetDefault(slog.New(slog.NewTextHandler(&log, nil)))
	res, _ := runOnce(t, func(w *World) {
		w.AddMachine("a", func(p *Process) func() {
			p.Serve(&Fragile{})
			return nil
		}).Start()
		w.Dial("client/0", "a").Call("Fragile.Break", &EchoArgs{}, &EchoReply{})
	})
	require.ErrorContains(t, res.Violation, "Fragile.Break at a panicked")
	require.Empty(t, log.String())
}

// What a client does when the run is over can't end the process.
func TestPanicAfterTheEnd(t *testing.T) {
	closed := 0
	res, _ := runOnce(t, func(w *World) {
		w.Go("client/0", func(a *Actor) {
			end := a.Dial("nobody")
			for {
				done := make(chan error)
				end.Go("KV.Get", 1, new(int), func(err error) {
					if errors.Is(err, labrpc.ErrClosed) {
						if closed++; closed == 2 {
							panic(err)
						}
					}
					done <- err
				})
				<-done
			}
		})
		w.Sleep(time.Second)
	})
	require.Equal(t, 2, closed)
	require.ErrorContains(t, res.Violation, "nothing is left running")
}

// A dead process that trips over what was taken from it is no violation: a real one would be gone.
func TestPanicOfDeadProcess(t *testing.T) {
	res, w := runOnce(t, func(w *World) {
		m := w.AddMachine("a", func(p *Process) func() {
			p.Serve(&Undead{p})
			p.AfterFunc(time.Second/2, func() { (&Undead{p}).Break(0, nil) })
			if p.Incarnation() == 2 { // and is booted in vain
				require.NoError(t, p.Open().Append("log", nil))
				w.Machine("a").Disk().CrashAtWrite(1, disk.Lose)
				if err := p.Open().Append("log", nil); err != nil {
					panic(err)
				}
			}
			return nil
		})
		m.Start()
		w.Go("client/0", func(a *Actor) { a.Dial("a").Call("Undead.Break", 1, new(int)) })
		w.Sleep(time.Second)
		m.Crash(disk.Lose)
		w.Sleep(time.Second)
		m.Start()
		require.False(t, m.Up())
		m.Start()
		w.Sleep(time.Second / 4)
	})
	requireOK(t, res)
	require.EqualValues(t, 1, w.Counter("failed"))
}

type Undead struct{ p *Process }

func (u *Undead) Break(int, *int) {
	<-u.p.Done()
	panic("my disk is gone")
}
