// Package contendtest makes goroutines contend for a lock, for tests of critical sections.
package contendtest

import (
	"sync"
	"time"
)

// Run runs the functions concurrently, and waits for them. They most likely queue for mu in their
// order, and mu passes to the next one whenever it is unlocked. So a function that unlocks mu in
// the middle of its work lets all others in. A test must accept every other order, too.
func Run(mu *sync.Mutex, fs ...func()) {
	const starved = 2 * time.Millisecond // a sync.Mutex turns fair when a waiter has waited 1 ms
	var all sync.WaitGroup
	mu.Lock()
	for _, f := range fs {
		all.Go(f)
		time.Sleep(starved)
	}
	mu.Unlock()
	mu.Lock() // the first waiter wakes up, and finds that it has been overtaken
	time.Sleep(starved)
	mu.Unlock()
	all.Wait()
}
