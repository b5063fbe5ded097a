package shardtest

import (
	"reflect"
	"sync"
	"sync/atomic"
	"time"

	"6.5840/kvsrv1/rpc"
	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
)

const (
	// mostRefusals is how many refusals in a row a client gets at full speed.
	mostRefusals = 100
	// refusalDelay is how much longer each further refusal takes than the one before.
	refusalDelay = 10 * time.Millisecond
	// mostInWait is how many requests are served at full speed while one change is awaited.
	mostInWait = 1500
	// loadDelay is how much longer each further one takes. It is too short for a clerk's timeout.
	loadDelay = 40 * time.Millisecond
)

// brakeRetries slows down a client that groups refuse again and again. Many clerks retry without a
// pause. If a shard never arrives, they append thousands of entries per virtual second to a log
// that Raft saves as a whole, and it takes hours to simulate the wait for their answers.
func brakeRetries(w *sim.World) {
	var mu sync.Mutex            // in a free run, hooks run side by side
	refusals := map[string]int{} // by client
	w.Net().Hook(func(m *labrpc.Message) (v labrpc.Verdict) {
		if !m.Reply || group(m.From) > 0 || group(m.To) == 0 {
			return v
		}
		body := reflect.Indirect(reflect.ValueOf(m.Body))
		if body.Kind() != reflect.Struct {
			return v
		}
		err := field(body, "Err")
		if err.Kind() != reflect.String {
			return v
		}
		mu.Lock()
		defer mu.Unlock()
		switch err.String() {
		case rpc.ErrWrongLeader: // which costs no entry
		case "", rpc.OK, rpc.ErrNoKey, rpc.ErrVersion:
			delete(refusals, m.From)
		default: // ErrWrongGroup, or an error of the learner's
			refusals[m.From]++
			v.Delay = time.Duration(max(0, refusals[m.From]-mostRefusals)) * refusalDelay
		}
		return v
	})
}

// A loadBrake slows down busy clients while a change does not end. They would use up the seed's
// CPU time long before the scenario has run out of patience.
type loadBrake struct {
	served atomic.Pointer[atomic.Int64] // during the present wait; nil if there is none
}

func brakeLoad(w *sim.World) *loadBrake {
	b := new(loadBrake)
	w.Net().Hook(func(m *labrpc.Message) (v labrpc.Verdict) {
		served := b.served.Load()
		kind := kindOf(m.Method)
		answersClient := m.Reply && group(m.To) > 0 && (kind == "Get" || kind == "Put")
		if served != nil && answersClient && served.Add(1) > mostInWait {
			v.Delay = loadDelay
		}
		return v
	})
	return b
}

// watch begins a wait, and returns the function that ends it.
func (b *loadBrake) watch() (end func()) {
	b.served.Store(new(atomic.Int64))
	return func() { b.served.Store(nil) }
}
