// Package locktest lets tests find gaps in critical sections.
package locktest

import (
	"sync"
	"time"
)

// Interrupt runs call and other, which both lock mu, and waits for them. Most likely, other gets
// mu as soon as call unlocks it for the first time. A test must accept any other order, too.
func Interrupt(mu sync.Locker, call, other func()) {
	var both sync.WaitGroup
	defer both.Wait()
	mu.Lock()
	defer mu.Unlock()
	// A mutex is handed from waiter to waiter once one was overtaken after more than 1 ms.
	overtake := func() { mu.Unlock(); mu.Lock() }
	for _, step := range []func(){func() { both.Go(call) }, func() { both.Go(other) }, overtake} {
		step()
		time.Sleep(2 * time.Millisecond)
	}
}
