package sim

import (
	"fmt"
	"hash/fnv"
	"math/rand"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest/internal/bubble"
	"6.824/labrpc/labtest/internal/repeat"
	"6.824/labrpc/labtest/internal/stalls"
)

// Code written for the MIT course does not use a [Process]. It draws from the global source of
// math/rand, and sleeps for whole milliseconds. This file makes runs of such code reproducible.

// currentWorld holds the result of [Current].
var currentWorld atomic.Pointer[World]

// Current returns the world of the latest run of course code ([Config.Learners]), or nil if there
// has been none. The simulated versions of packages that such code imports call Current, since
// they are not passed a World.
func Current() *World { return currentWorld.Load() }

// seedGlobalRand makes w the [Current] world, and seeds the global source of math/rand from the
// run's seed. This requires that runs do not overlap, and that GODEBUG contains randseednop=0,
// without which [rand.Seed] does nothing.
func (w *World) seedGlobalRand() {
	currentWorld.Store(w)
	//lint:ignore SA1019 the code under test uses this source
	rand.Seed(w.Rand("math/rand").Int64())
}

// staggerStart delays the machine's start by less than 10 µs, to an offset derived from its name.
// Otherwise, servers that start together would keep waking at the same instants, and the Go
// scheduler would decide which one draws the next random number.
func (m *Machine) staggerStart() {
	const period = 10_000 // in nanoseconds; it divides a millisecond, so sleeps keep the offset
	hash := fnv.New32a()
	hash.Write([]byte(m.name))
	wantedOffset := int64(hash.Sum32() % period)
	currentOffset := time.Now().UnixNano() % period
	time.Sleep(time.Duration((wantedOffset - currentOffset + period) % period))
}

// withGoroutineStop returns a function that calls stop, the shutdown function of p. In course
// code, stop calls the server's Kill method, which some goroutines may ignore. The returned
// function forces these goroutines to stop at their next instrumented line. They first get a grace
// period, unless the server has no Kill method ([Config.Daemons]).
func (w *World) withGoroutineStop(p *Process, stop func()) func() {
	return func() {
		owner := p.owner.Load()
		owner.WithVariables(func() { owner.Kill(stop) })
		if !w.config.Learners || w.cluster.observesKilled.Load() {
			return
		}
		if w.config.Daemons {
			owner.Stop(0) // no grace period
		} else {
			owner.Stop(stalls.Grace)
		}
	}
}

// gateOfCourseCode returns [Process.Gate] for instrumented code, whose goroutines have no names.
// After a pause they go on in the order in which they have arrived.
func (p *Process) gateOfCourseCode() func() {
	p.machine.markUsed(usesGate)
	var arrivals atomic.Int64
	return func() {
		if p.Paused() {
			p.GateOf(fmt.Sprintf("goroutine %09d", arrivals.Add(1)))
		}
	}
}

// ObserveKilled lets the goroutines of course code keep running after Kill, instead of stopping
// them by force. It is for scenarios that check how a killed server behaves.
func (w *World) ObserveKilled() { w.cluster.observesKilled.Store(true) }

// reinitializePackages reruns the package initializers of the code under test if they create
// channels, timers or goroutines, because those must belong to this run's synctest bubble.
func (w *World) reinitializePackages() {
	if !repeat.MustInitialize() {
		return
	}
	w.spawnAndWait(bubble.Initializer, func() {
		if v := repeat.Initialize(); v != nil {
			w.FailCheck(CheckModelled, "The code makes a channel, a timer or a goroutine "+
				"during initialization, so lab initializes it again for each seed. That has "+
				"panicked: %v. Make these in a constructor instead, such as Make.", v)
		}
	})
	if w.config.Learners { // An initializer may have reseeded math/rand from the clock.
		w.seedGlobalRand()
	}
}
