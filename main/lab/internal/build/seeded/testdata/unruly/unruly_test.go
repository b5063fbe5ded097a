package unruly

import (
	"flag"
	"fmt"
	"hash/crc32"
	"runtime"
	"strconv"
	"testing"
	"time"

	"6.824/labrpc/labtest/sim"
)

var look = flag.Bool("lab.look", false, "do what tracing may do")

func run(t *testing.T, seed int64, f func()) {
	o := sim.Run(t, sim.Config{Seed: seed, Limit: time.Hour, Patience: time.Minute},
		func(*sim.World) { f() })
	if o.Frozen != "" || o.Violation != nil {
		t.Fatal(o.Frozen, o.Violation)
	}
}

// TestResults prints each result for each seed among the arguments.
func TestResults(t *testing.T) {
	for _, arg := range flag.Args() {
		seed, _ := strconv.ParseInt(arg, 10, 64)
		for kind, all := range map[string]map[string]func() any{"drawn": Drawn, "fixed": Fixed} {
			for name, f := range all {
				run(t, seed, func() {
					if *look {
						Look()
					}
					sum := crc32.ChecksumIEEE(fmt.Append(nil, f()))
					fmt.Printf("%s %s\t%d\t%x\n", kind, name, seed, sum)
				})
			}
		}
	}
}

func TestSpin(t *testing.T) { run(t, 1, Spin) }

// TestRace has a data race between goroutines that take turns.
func TestRace(t *testing.T) { run(t, 1, func() { order(func() { dice.Int() }) }) }

// TestFreezeByYielding has goroutines that yield to each other for ever. They must not starve
// the watch.
func TestFreezeByYielding(t *testing.T) {
	o := sim.Run(t, sim.Config{Limit: time.Hour, Patience: 100 * time.Millisecond},
		func(*sim.World) {
			for range 3 {
				go func() {
					for {
						runtime.Gosched()
					}
				}()
			}
		})
	if o.Frozen == "" {
		t.Fatal("the run has ended")
	}
}

// TestAfterFreeze leaves a run behind that spins for ever.
func TestAfterFreeze(t *testing.T) {
	o := sim.Run(t, sim.Config{Limit: time.Hour, Patience: 100 * time.Millisecond},
		func(*sim.World) {
			for {
			}
		})
	if o.Frozen == "" {
		t.Fatal("the run has ended")
	}
	run(t, 1, func() {
		for range 500_000 {
			time.Sleep(1)
		}
	})
}
