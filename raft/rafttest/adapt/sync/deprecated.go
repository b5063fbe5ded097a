// Package sync, for adapters, has moved.
//
// Deprecated: Use 6.824/labrpc/labtest/standin/sync.
package sync

import (
	moved "6.824/labrpc/labtest/standin/sync"
)

type (
	Cond      = moved.Cond
	Locker    = moved.Locker
	Map       = moved.Map
	Mutex     struct{ moved.Mutex }
	Once      = moved.Once
	Pool      = moved.Pool
	RWMutex   struct{ moved.RWMutex }
	WaitGroup = moved.WaitGroup
)

func NewCond(l Locker) *Cond { return moved.NewCond(l) }

func OnceFunc(f func()) func() { return moved.OnceFunc(f) }

func OnceValue[T any](f func() T) func() T { return moved.OnceValue(f) }

func OnceValues[T, U any](f func() (T, U)) func() (T, U) { return moved.OnceValues(f) }

func OnStuck(f func(wants, took string)) { moved.OnStuck(f) }
