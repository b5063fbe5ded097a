package crash

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
)

// broken begins the message of a test that has found a promise broken.
const broken = "a promise is broken after: "

// A workload is a history of writes to a store.
type workload struct {
	// run opens the store, and writes until the end or the first error.
	run func(d *disk, p *promises) error
	// read opens the store and describes its contents, as promises do.
	read func(d *disk) (string, error)
	// resume opens the store and makes one more write, which appends "!" to that description.
	resume func(d *disk) error
}

// promises are the contents that a store may have after a crash: those that it has acknowledged
// last, or those of a write since.
type promises struct {
	mu      sync.Mutex
	allowed []string
}

// write calls a function that makes new contents durable.
func (p *promises) write(contents string, do func() error) error {
	p.set(append(p.now(), contents))
	err := do()
	if err == nil {
		p.set([]string{contents})
	}
	return err
}

func (p *promises) set(allowed []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.allowed = allowed
}

func (p *promises) now() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.allowed)
}

// A wreck is a disk after a crash.
type wreck struct {
	*disk
	story   string
	allowed []string
}

// wrecks runs a function, and returns what power failures before each of its operations and after
// the last one would have left.
func wrecks(d *disk, percents []int, r *rand.Rand, allowed func() []string, run func()) []wreck {
	var all []wreck
	crash := func(op string) error {
		if strings.HasPrefix(op, "read") { // leaves the same as the next
			return nil
		}
		percents := percents
		if len(d.changed) > 1 && strings.HasPrefix(op, "syncdir") { // try their combinations
			percents = slices.Concat(percents, slices.Repeat([]int{50}, 30))
		}
		for _, percent := range percents {
			story := fmt.Sprintf("power failure that keeps %d%% before %s; ", percent, op)
			all = append(all, wreck{d.powerFailure(percent, r), story, allowed()})
		}
		return nil
	}
	d.watch(crash)
	run()
	d.watch(nil)
	crash("the end")
	return all
}

// check opens a disk after a crash. What it has must be allowed, and is a promise from then on.
func (w workload) check(t *testing.T, d *disk, story string, allowed []string, r *rand.Rand) {
	t.Helper()
	got, err := w.read(d)
	require.NoError(t, err, broken+story)
	require.Contains(t, allowed, got, broken+story)
	again, err := w.read(d.powerFailure(0, r))
	require.NoError(t, err, broken+story)
	require.Equal(t, got, again, broken+"%swhat was read is not durable", story)
}

// crashEverywhere lets the power fail at each operation of a workload. It fails again at each
// operation of the recovery and of the next write.
func (w workload) crashEverywhere(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := rand.New(rand.NewPCG(1, 2))
		d, p := newDisk(), &promises{allowed: []string{""}}
		first := wrecks(d, []int{0, 30, 50, 70, 100}, r, p.now, func() {
			require.NoError(t, w.run(d, p))
		})
		require.Greater(t, len(first), 300)
		twice := 0
		for i, one := range first {
			if i%11 == 0 { // every percentage in turn
				twice += w.crashAgain(t, one, r)
			}
			w.check(t, one.disk, one.story, one.allowed, r)
		}
		t.Logf("%d crashes, and %d after a crash", len(first), twice)
	})
}

func (w workload) crashAgain(t *testing.T, one wreck, r *rand.Rand) (crashes int) {
	found, err := w.read(one.powerFailure(0, r))
	require.NoError(t, err, broken+one.story)
	d, p := one.powerFailure(0, r), &promises{allowed: []string{found}}
	second := wrecks(d, []int{50}, r, p.now, func() {
		require.NoError(t, p.write(found+"!", func() error { return w.resume(d) }))
	})
	w.checkAll(t, one.story, second)
	return len(second)
}

func (w workload) checkAll(t *testing.T, before string, all []wreck) {
	t.Helper()
	for _, one := range all {
		got, err := w.read(one.disk)
		require.NoError(t, err, broken+before+one.story)
		require.Contains(t, one.allowed, got, broken+before+one.story)
	}
}

var errKilled = errors.New("killed")

// failEverywhere lets each operation of a workload fail: once, with a full disk, or with all after
// it, as for a process that is killed. The next process finds the operating system's cache.
func (w workload) failEverywhere(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := rand.New(rand.NewPCG(3, 4))
		for _, fault := range []error{syscall.ENOSPC, errKilled} {
			at := 1
			for w.failAt(t, at, fault, r) {
				at++
			}
			require.Greater(t, at, 60)
			t.Logf("%v: at %d operations", fault, at-1)
		}
	})
}

// failAt reports whether the workload has that many operations.
func (w workload) failAt(t *testing.T, at int, fault error, r *rand.Rand) bool {
	d, p := newDisk(), &promises{allowed: []string{""}}
	story, failed := "", ""
	d.watch(func(op string) error {
		if at--; at == 0 {
			story, failed = fmt.Sprintf("%v at %s; ", fault, op), op
		}
		if at == 0 || at < 0 && fault == errKilled {
			return fault
		}
		return nil
	})
	err := w.run(d, p)
	d.watch(nil)
	if failed == "" {
		require.NoError(t, err)
		return false
	}
	require.ErrorIs(t, err, fault, broken+"%sthe reason is lost", story)
	w.check(t, d.powerFailure(50, r), story+"power failure; ", p.now(), r)
	story += "restart; "
	if fault == errKilled && strings.HasPrefix(failed, "sync") {
		w.checkAll(t, story, wrecks(d, []int{50}, r, p.now, func() { _, err = w.read(d) }))
		require.NoError(t, err, broken+story)
	}
	w.check(t, d, story, p.now(), r)
	return true
}

// filler returns n bytes that depend on a seed. A third are zeros, in runs of several sectors.
func filler(seed, n int) []byte {
	b := make([]byte, n)
	for i := range b {
		if (i/1500+seed)%3 != 0 {
			b[i] = byte(seed*31+i) | 1
		}
	}
	return b
}
