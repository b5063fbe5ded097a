// Package verify compares files with their checksums, for an event loop that must not wait for the
// disk. Each check reads its file on a goroutine of its own, so that neither the loop nor other
// files wait for it. Those goroutines only read: the loop acts on their results.
package verify

import (
	"context"
	"errors"
	"sync"
	"time"

	"6.824/labrpc/loop"
	"6.824/mr/store"
)

// The results of a check, apart from nil and the errors of the store.
var (
	ErrCorrupt = errors.New("is corrupt")
	ErrPending = errors.New("the output is not verified yet")
)

// Limits of a [Verifier].
const (
	MaxReaders = 64        // checks that run at once, each with an open file and a buffer
	Chunk      = 256 << 10 // bytes per read

	// The loop waits a moment for each check, so that a small output is in place when its report is
	// answered. After Budget of such waits in all, each takes minWait at most.
	Budget  = 50 * time.Millisecond
	minWait = time.Millisecond
)

// A Verifier has at most one check for each key. Only the loop may use it.
type Verifier[K comparable] struct {
	store store.Store
	host  loop.Host
	post  func(Ended[K])

	checks  map[K]*check[K] // the checks whose results have not been forgotten
	queued  []*check[K]     // those that have not started
	readers int             // how many have outlasted the loop's wait, and still run
	waited  time.Duration   // how long the loop has waited for checks, in all

	reading sync.WaitGroup  // the goroutines of checks
	ctx     context.Context // ends with Close
	stop    context.CancelFunc
}

// check is the comparison of a file with its checksum.
type check[K comparable] struct {
	key  K
	name string
	want Checksum
	err  error // the result; ErrPending until the loop has it
}

// Ended is the event that brings the loop the result of a check.
type Ended[K comparable] struct {
	check *check[K]
	err   error
}

// New returns a verifier of the files in s, for a loop on host. post must hand an event to the
// loop, which passes it to [Verifier.End].
func New[K comparable](s store.Store, host loop.Host, post func(Ended[K])) *Verifier[K] {
	v := &Verifier[K]{store: s, host: host, post: post, checks: map[K]*check[K]{}}
	v.ctx, v.stop = context.WithCancel(context.Background())
	return v
}

// Verify returns nil if the named file has the wanted checksum. It returns [ErrPending] while the
// check is queued or running, and after that the same result until the key is forgotten.
//
// A zero checksum matches any file: it may come from a worker that computes none.
func (v *Verifier[K]) Verify(key K, name string, want Checksum) error {
	if want == (Checksum{}) {
		return nil
	}
	if v.Has(key, name) {
		return v.checks[key].err
	}
	c := &check[K]{key: key, name: name, want: want, err: ErrPending}
	v.checks[key] = c
	if v.readers < MaxReaders {
		v.start(c)
	} else {
		v.queued = append(v.queued, c)
	}
	return c.err
}

// Has reports whether a key has a check of the named file, ended or not.
func (v *Verifier[K]) Has(key K, name string) bool {
	return v.checks[key] != nil && v.checks[key].name == name
}

// start starts a check and waits a moment for its result. A later result comes as an event.
func (v *Verifier[K]) start(c *check[K]) {
	began, wait := time.Now(), max(minWait, Budget-v.waited)
	waiting, cancel := context.WithTimeout(context.Background(), wait)
	defer cancel()
	result := make(chan error)
	v.reading.Go(func() {
		err := compareFile(v.ctx, v.store, c.name, c.want)
		if time.Since(began) < wait { // in a simulation, the scheduler must not decide a tie
			select {
			case result <- err:
				return
			case <-waiting.Done():
			}
		}
		v.post(Ended[K]{c, err})
	})
	select {
	case c.err = <-result:
	case <-waiting.Done():
		v.readers++
		v.host.Gate() // if the check is slow because of a pause, start no more during it
	}
	v.waited += time.Since(began)
}

// End takes the result of a check, and returns the check's key.
func (v *Verifier[K]) End(e Ended[K]) K {
	v.readers--
	e.check.err = e.err
	return e.check.key
}

// StartQueued starts queued checks while there is room. It yields the key of each, whose check may
// have ended already.
func (v *Verifier[K]) StartQueued(yield func(K) bool) {
	for len(v.queued) > 0 && v.readers < MaxReaders {
		c := v.queued[0]
		v.queued = v.queued[1:]
		v.start(c)
		if !yield(c.key) {
			return
		}
	}
}

// Busy reports whether an [Ended] is still to come.
func (v *Verifier[K]) Busy() bool { return v.readers > 0 }

// Len returns how many keys have a check.
func (v *Verifier[K]) Len() int { return len(v.checks) }

// Forget drops the result of a key's check.
func (v *Verifier[K]) Forget(key K) { delete(v.checks, key) }

// ForgetAll drops all results.
func (v *Verifier[K]) ForgetAll() { clear(v.checks) }

// Close ends the checks, and waits for their goroutines.
func (v *Verifier[K]) Close() {
	v.stop()
	v.reading.Wait()
}
