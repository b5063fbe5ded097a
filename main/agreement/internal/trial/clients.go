package trial

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/internal/protocol"
)

// log holds the times at which a client's requests were decided.
type log struct {
	name   string
	decide func(*sim.Actor) bool

	mu sync.Mutex
	at []time.Duration

	stopped, ended bool
}

// dial returns a client that has asked for nothing yet.
func dial(cluster protocol.Cluster, number int) *log {
	return &log{name: clientName(number), decide: cluster.Dial(number)}
}

// ask asks for one decision and returns how long it took. If there is none within the limit, ask
// ends the run with a violation and does not return.
func (l *log) ask(w *sim.World, limit time.Duration) time.Duration {
	var decided atomic.Bool
	w.Go(fmt.Sprint(l.name, " times request ", l.since(0)), func(a *sim.Actor) {
		if a.Sleep(limit); !decided.Load() {
			w.FailCheck(sim.CheckLiveness, "no decision within %v", limit)
		}
	})
	began := w.Now()
	if !l.decide(w.Self()) {
		w.FailCheck(sim.CheckLiveness, "a request of %s failed", l.name)
		w.FailNow()
	}
	decided.Store(true)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.at = append(l.at, w.Now())
	return w.Now() - began
}

// keepAsking makes the client ask for one decision after the other, in the background.
func (l *log) keepAsking(w *sim.World) *log {
	w.Go(l.name+" asks", func(a *sim.Actor) {
		for l.decide(a) {
			l.mu.Lock()
			l.at = append(l.at, a.Now())
			l.ended = l.stopped
			l.mu.Unlock()
			if l.ended {
				return
			}
			a.Sleep(protocol.Delta)
		}
	})
	return l
}

// end makes the client stop after its present request. It reports whether the client has stopped.
func (l *log) end() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.stopped = true
	return l.ended
}

// patience returns how long the next decisions may take before the replicas count as stuck. It
// depends on the decisions so far, during which nothing must have failed.
func (l *log) patience() time.Duration {
	return leastPatience + 20*l.average()
}

// leastPatience is enough for protocols whose timeouts double.
const leastPatience = 20 * time.Second

// average returns the time between two decisions so far.
func (l *log) average() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.at[len(l.at)-1] / time.Duration(len(l.at))
}

// span returns a time in which half of the replicas would make some decisions, if they could.
func (l *log) span() time.Duration {
	return max(leastPatience/4, 5*l.average())
}

// since returns how many decisions there were after a time.
func (l *log) since(t time.Duration) (n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, at := range l.at {
		if at > t {
			n++
		}
	}
	return n
}

// wait returns how long after a time the next decision came, 0 if none has.
func (l *log) wait(t time.Duration) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, at := range l.at {
		if at > t {
			return at - t
		}
	}
	return 0
}

func clientName(number int) string { return fmt.Sprintf("client/%d", number) }
