package own

import "sync"

// These channels connect InRealTime to a worker goroutine. The worker and the channels are created
// during package initialization, so they are outside of every simulation. Virtual time stands still
// while a simulated goroutine waits on such a channel.
var (
	realTimeJobs = make(chan func())
	realTimeDone = make(chan struct{})
)

// realTimeMu serializes the calls of InRealTime.
var realTimeMu sync.Mutex

func init() {
	go func() {
		for job := range realTimeJobs {
			job()
			realTimeDone <- struct{}{}
		}
	}()
}

// InRealTime calls f outside the simulation, where the clock is real, and waits for it to return.
func InRealTime(f func()) {
	realTimeMu.Lock()
	defer realTimeMu.Unlock()
	realTimeJobs <- f
	<-realTimeDone
}
