package stall_test

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/stall"
	"6.824/labrpc/labtest/standin/sync"
)

// A program does by hand what instrumented code does. Its lines are numbers.
type program struct {
	ctx     context.Context // which Kill cancels
	sites   sync.Map
	a, b, g sync.RWMutex
}

func (p *program) site(line int, what string, after bool) *stall.Site {
	key := fmt.Sprint(line, what, after)
	site, _ := p.sites.LoadOrStore(key, &stall.Site{Key: key, Func: "f", After: after,
		Op: stall.Place{What: what, File: "a.go", Line: line}})
	return site.(*stall.Site)
}

// start starts a goroutine that begins with f some milliseconds after the boot.
func (p *program) start(at time.Duration, f func()) {
	go stall.Go(p.site(1, "go", true), func() { time.Sleep((1 + at) * ms); f() })()
}

// with calls the functions under a lock.
func (p *program) with(l *sync.RWMutex, line int, all ...func()) {
	stall.At(p.site(line, "Lock", false))
	l.Lock()
	defer l.Unlock()
	for _, f := range all {
		f()
	}
}

func (p *program) reading(l *sync.RWMutex, line int, f func()) {
	stall.At(p.site(line, "RLock", false))
	l.RLock()
	defer l.RUnlock()
	f()
}

func (p *program) send(c chan int, line int) {
	stall.At(p.site(line, "a send", false))
	stall.To(0, c) <- 1
	stall.At(p.site(line, "a send", true))
}

// receive lets the sender go on first. Whatever the receiver does before that counts as ordered
// before the sender's next step, which can hide a cycle, and Go's scheduler may pick either.
func (p *program) receive(c chan int, line int) {
	stall.At(p.site(line, "a receive", false))
	<-stall.From(p.site(line, "a receive", false), c)
	stall.At(p.site(line, "a receive", true))
	time.Sleep(time.Microsecond)
}

func (p *program) ab() { p.with(&p.a, 10, func() { p.with(&p.b, 11) }) }
func (p *program) ba() { p.with(&p.b, 20, func() { p.with(&p.a, 21) }) }

// service receives for ever, and calls then with the number of each message.
func (p *program) service(c chan int, then func(n int)) {
	p.start(0, func() {
		for n := 1; ; n++ {
			p.receive(c, 40)
			then(n)
		}
	})
}

// applier sends three messages under the lock a, with pauses.
func (p *program) applier(c chan int) {
	p.start(1, func() {
		for range 3 {
			p.with(&p.a, 30, func() { p.send(c, 31) })
			time.Sleep(10 * ms)
		}
	})
}

// selecting is a service that takes snapshots, and an applier whose sends have another case.
func (p *program) selecting(other func() <-chan struct{}) {
	c := make(chan int)
	p.service(c, p.snapshot)
	p.start(1, func() {
		for range 3 {
			p.with(&p.a, 30, func() {
				stall.At(p.site(31, "select", false))
				select {
				case stall.To(1, c) <- 1:
				case <-stall.From(p.site(32, "a receive", false), other()):
				}
				stall.At(p.site(31, "a case of select", true))
			})
			time.Sleep(10 * ms)
		}
	})
}

// snapshot takes the lock a after the second message.
func (p *program) snapshot(n int) {
	if n == 2 {
		p.with(&p.a, 41)
	}
}

// linesOf returns the numbers of the lines that a report quotes.
func linesOf(report string) string {
	var lines []string
	for _, m := range regexp.MustCompile(`a\.go:(\d+)`).FindAllStringSubmatch(report, -1) {
		lines = append(lines, m[1])
	}
	return strings.Join(lines, " ")
}

func TestPossibleDeadlocks(t *testing.T) {
	for name, c := range map[string]struct {
		boot  func(*program)
		lines string // of the report; "" if the program is correct
	}{
		"two orders": {lines: "20 21 10 11", boot: func(p *program) {
			p.start(0, p.ab)
			p.start(10, p.ba)
		}},
		"three locks": {lines: "60 61 10 11 50 51", boot: func(p *program) {
			p.start(0, p.ab)
			p.start(10, func() { p.with(&p.b, 50, func() { p.with(&p.g, 51) }) })
			p.start(20, func() { p.with(&p.g, 60, func() { p.with(&p.a, 61) }) })
		}},
		"two orders in one goroutine": {boot: func(p *program) {
			p.start(0, func() { p.ab(); p.ba() })
		}},
		"two orders under a third lock": {boot: func(p *program) {
			p.start(0, func() { p.with(&p.g, 2, p.ab) })
			p.start(10, func() { p.with(&p.g, 3, p.ba) })
		}},
		"the other order before go": {boot: func(p *program) {
			p.start(0, func() { p.ab(); p.start(0, p.ba) })
		}},
		"the other order in the boot": {boot: func(p *program) {
			p.start(10, p.ba)
			p.ab()
		}},
		"the other order after a message": {boot: func(p *program) {
			c := make(chan int, 1)
			p.start(0, func() { p.ab(); p.send(c, 2) })
			p.start(0, func() { p.receive(c, 3); p.ba() })
		}},
		"the other order after a WaitGroup": {boot: func(p *program) {
			var wg sync.WaitGroup
			wg.Add(1)
			p.start(0, func() { p.ab(); wg.Done() })
			p.start(0, func() { stall.At(p.site(2, "Wait", false)); wg.Wait(); p.ba() })
		}},
		"the other order after a signal": {boot: func(p *program) {
			cond := sync.NewCond(&p.g)
			p.start(10, func() {
				p.ab()
				p.with(&p.g, 2, func() { stall.At(p.site(3, "Signal", false)); cond.Signal() })
			})
			p.start(0, func() {
				p.with(&p.g, 4, func() { stall.At(p.site(5, "Wait", false)); cond.Wait() })
				p.ba()
			})
		}},
		"two orders of readers": {boot: func(p *program) {
			p.start(0, func() { p.reading(&p.a, 2, func() { p.reading(&p.b, 3, func() {}) }) })
			p.start(10, func() { p.reading(&p.b, 4, func() { p.reading(&p.a, 5, func() {}) }) })
		}},
		"reading twice beside a writer": {lines: "3 4 2", boot: func(p *program) {
			p.reading(&p.a, 5, func() {})
			p.start(1, func() { p.with(&p.a, 2) })
			p.start(10, func() { p.reading(&p.a, 3, func() { p.reading(&p.a, 4, func() {}) }) })
		}},
		"reading twice after the only writer": {boot: func(p *program) {
			p.reading(&p.a, 5, func() {})
			p.start(1, func() {
				p.with(&p.a, 2)
				p.start(10, func() {
					p.reading(&p.a, 3, func() { p.reading(&p.a, 4, func() {}) })
				})
			})
		}},
		"a select that only Kill ends": {lines: "30 31 40 41", boot: func(p *program) {
			p.selecting(p.ctx.Done)
		}},
		"a select with a timeout": {boot: func(p *program) {
			p.selecting(func() <-chan struct{} {
				ctx, cancel := context.WithTimeout(p.ctx, 100*ms)
				time.AfterFunc(time.Hour, cancel)
				return ctx.Done()
			})
		}},
		"a select whose other case Kill does not end": {boot: func(p *program) {
			p.selecting(func() <-chan struct{} { return make(chan struct{}) })
		}},
		"the receiver wants the sender's lock": {lines: "30 31 40 41", boot: func(p *program) {
			c := make(chan int)
			p.applier(c)
			p.service(c, p.snapshot)
		}},
		"the receiver wants the lock of one that wants the sender's": {
			lines: "30 31 40 41 20 21", boot: func(p *program) {
				c := make(chan int)
				p.applier(c)
				p.service(c, func(int) { p.with(&p.b, 41) })
				p.start(100, p.ba)
				p.start(5, p.ba)
			}},
		"the receiver sends to one that wants the sender's lock": {
			lines: "30 31 40 41 2 3", boot: func(p *program) {
				up, down := make(chan int), make(chan int)
				p.applier(up)
				p.service(up, func(int) { p.send(down, 41) })
				p.start(0, func() {
					for {
						p.receive(down, 2)
						p.with(&p.a, 3)
					}
				})
			}},
		"each sends to the other, in turns": {boot: func(p *program) {
			up, down := make(chan int), make(chan int)
			p.start(0, func() {
				p.send(up, 3)
				p.receive(down, 2)
				time.Sleep(10 * ms)
				p.send(up, 3)
				p.receive(down, 2)
			})
			p.service(up, func(int) { p.send(down, 41) })
		}},
		"the buffer has room": {boot: func(p *program) {
			c := make(chan int, 10)
			p.applier(c)
			p.service(c, p.snapshot)
		}},
		"there is another receiver": {boot: func(p *program) {
			c := make(chan int)
			p.applier(c)
			p.service(c, p.snapshot)
			p.start(100, func() { p.receive(c, 50) })
		}},
		"the receiver says under the lock that it is ready": {boot: func(p *program) {
			c, ready := make(chan int), false
			p.start(0, func() {
				for {
					p.with(&p.a, 41, func() { ready = true })
					p.receive(c, 40)
				}
			})
			p.start(1, func() {
				for range 5 {
					p.with(&p.a, 30, func() {
						if ready {
							ready = false
							p.send(c, 31)
						}
					})
					time.Sleep(10 * ms)
				}
			})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			v := run(t, sim.Config{Stalls: sim.LongStalls}, func(w *sim.World) {
				w.AddMachine("s", func(*sim.Process) func() {
					ctx, kill := context.WithCancel(context.Background())
					c.boot(&program{ctx: ctx})
					return kill
				}).Start()
				w.Sleep(time.Second)
			}).Violation
			if c.lines == "" {
				require.Nil(t, v)
				return
			}
			require.NotNil(t, v)
			require.Equal(t, sim.NoPossibleDeadlock, v.Check)
			require.Equal(t, c.lines, linesOf(v.Failure.What.String()), v.Failure.What.String())
		})
	}
}
