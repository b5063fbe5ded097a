// Package deadlock replaces github.com/sasha-s/go-deadlock in the code that "lab run -code" tests.
// The original does not work in a simulation: it shares timers between runs, and stops virtual
// time while a goroutine waits for a lock. This package offers the same names, backed by the
// simulator's locks. The simulator reports deadlocks itself. This package is not a stable API.
package deadlock

import (
	"io"
	"time"

	"6.824/labrpc/labtest/standin/sync"
)

// Aliases for the types in the simulator's replacement for package sync.
type (
	Cond      = sync.Cond
	Locker    = sync.Locker
	Map       = sync.Map
	Mutex     = sync.Mutex
	Once      = sync.DurableOnce
	Pool      = sync.Pool
	RWMutex   = sync.RWMutex
	WaitGroup = sync.WaitGroup
)

// NewCond returns a new condition variable that uses the given lock.
var NewCond = sync.NewCond

// TimerPoolMode is the type of Opts.TimerPool.
type TimerPoolMode int

// The values of Opts.TimerPool.
const (
	TimerPoolDefault TimerPoolMode = iota
	TimerPoolEnabled
	TimerPoolDisabled
)

// Opts exists so that code which sets go-deadlock's options compiles. The options have no effect.
var Opts struct {
	Disable, DisableLockOrderDetection, PrintAllCurrentGoroutines bool

	DeadlockTimeout     time.Duration
	LogBuf              io.Writer
	MaxMapSize          int
	OnPotentialDeadlock func()
	TimerPool           TimerPoolMode
}
