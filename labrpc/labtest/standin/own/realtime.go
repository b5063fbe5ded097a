package own

import "sync"

// outside runs functions on a goroutine that belongs to no world. Its channels are made outside,
// too, so virtual time stands still while somebody waits for them.
var outside struct {
	mu   sync.Mutex
	work chan func()
	done chan struct{}
}

func init() {
	outside.work = make(chan func())
	outside.done = make(chan struct{})
	go func() {
		for f := range outside.work {
			f()
			outside.done <- struct{}{}
		}
	}()
}

// InRealTime calls f outside of the world, where the clock is real.
func InRealTime(f func()) {
	outside.mu.Lock()
	defer outside.mu.Unlock()
	outside.work <- f
	<-outside.done
}
