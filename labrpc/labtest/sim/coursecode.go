package sim

import (
	"hash/fnv"
	"math/rand"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest/internal/bubble"
	"6.824/labrpc/labtest/internal/repeat"
	"6.824/labrpc/labtest/internal/stalls"
)

// Code of the course knows no [Process]: it draws random numbers from package math/rand, and
// sleeps for whole milliseconds. This file lets its runs follow from their seeds, too.

var current atomic.Pointer[World]

// Current returns the world of the latest run with [Config.Learners], nil before the first. It is
// for the stand-ins in such code, which has no handle on its world.
func Current() *World { return current.Load() }

// seedGlobal makes the numbers of math/rand follow from the run's seed, as long as this process
// has one run at a time. It has an effect only with the setting randseednop=0: see go doc
// math/rand.Seed.
func (w *World) seedGlobal() {
	current.Store(w)
	//lint:ignore SA1019 the code under test uses this source
	rand.Seed(w.Rand("math/rand").Int64())
}

// staggerStart delays the machine's start by less than 10 µs, to an offset that is a hash of its
// name. Otherwise servers that begin at one instant would wake at one instant, again and again,
// and the Go scheduler would decide who draws the next random number.
func (m *Machine) staggerStart() {
	const slots = 10_000 // nanoseconds, a part of each millisecond
	name := fnv.New32a()
	name.Write([]byte(m.name))
	own := int64(name.Sum32() % slots)
	now := time.Now().UnixNano() % slots
	time.Sleep(time.Duration((own - now + slots) % slots))
}

// withGoroutineStop wraps the stop function of a process. In the course's code, goroutines that
// ignore Kill are then ended at the next instrumented line that they reach: see package stall.
func (w *World) withGoroutineStop(p *Process, stop func()) func() {
	return func() {
		o := p.owner.Load()
		o.WithVariables(func() { o.Kill(stop) })
		if !w.config.Learners || w.cluster.observesKilled.Load() {
			return
		}
		if w.config.Daemons {
			o.Stop(0)
		} else {
			o.Stop(stalls.Grace)
		}
	}
}

// ObserveKilled lets the goroutines of the course's code run on after Kill for as long as they
// want, for a scenario that checks what they do then.
func (w *World) ObserveKilled() { w.cluster.observesKilled.Store(true) }

// initialize runs the package initializers of the code under test again, if they create channels,
// timers or goroutines. These must belong to the run's bubble.
func (w *World) initialize() {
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
	if w.config.Learners { // the code may have seeded it from the clock
		w.seedGlobal()
	}
}
