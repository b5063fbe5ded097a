// Package deadlock, for adapters, replaces github.com/sasha-s/go-deadlock in code that lab run
// -code tests. That package shares timers between runs, and stops virtual time while a goroutine
// waits for a lock. These locks are the simulation's, which reports deadlocks itself.
package deadlock

import (
	"io"
	"time"

	"6.824/labrpc/labtest/standin/sync"
)

// The types of package sync.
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

// NewCond is sync.NewCond.
var NewCond = sync.NewCond

// TimerPoolMode is the type of Opts.TimerPool.
type TimerPoolMode int

// The values of Opts.TimerPool.
const (
	TimerPoolDefault TimerPoolMode = iota
	TimerPoolEnabled
	TimerPoolDisabled
)

// Opts lets code that sets options compile. They have no effect.
var Opts struct {
	Disable, DisableLockOrderDetection, PrintAllCurrentGoroutines bool

	DeadlockTimeout     time.Duration
	LogBuf              io.Writer
	MaxMapSize          int
	OnPotentialDeadlock func()
	TimerPool           TimerPoolMode
}
