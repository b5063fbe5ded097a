package rsmtest

import (
	"bytes"
	"encoding/gob"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"6.824/labrpc/labtest/tier"
	"6.824/raft/rsm/rsmtest/internal/machinecheck"
)

// leases is a machine that hands out jobs for a term, and lists those whose term has ended. It can
// be made with a mistake that shows only if time passes.
type leases struct {
	mu sync.Mutex // for the timers of applyStartsTimer
	ledger
	flaw    flaw
	term    time.Duration
	buffer  bytes.Buffer
	encoder *gob.Encoder
}

type ledger struct {
	Until   map[int]time.Time
	Expired []int
}

type flaw int

const (
	noFlaw flaw = iota
	expiresInMapOrder
	readRemovesExpired
	readUsesClock
	applyUsesClock
	applyStartsTimer
	snapshotLacksExpired
	snapshotLacksDeadlines
	captureUsesClock
	captureKeepsEncoder
)

type leaseOp struct {
	Job int
	Now time.Time
}

func (f flaw) test(term time.Duration) machineTest {
	newLeases := func() *leases {
		return &leases{ledger: ledger{Until: map[int]time.Time{}}, flaw: f, term: term}
	}
	draw := func(r *rand.Rand) (leaseOp, bool) {
		return leaseOp{r.IntN(5), time.Now()}, r.IntN(2) == 0
	}
	return machineTest{machinecheck.NewSubject(newLeases, draw)}
}

func (l *leases) expire(now time.Time) {
	jobs := slices.Collect(maps.Keys(l.Until))
	if l.flaw != expiresInMapOrder {
		slices.Sort(jobs)
	}
	for _, job := range jobs {
		if !now.Before(l.Until[job]) {
			delete(l.Until, job)
			l.Expired = append(l.Expired, job)
		}
	}
}

// Apply leases a job, unless it is taken, and returns the jobs that have expired.
func (l *leases) Apply(op leaseOp) []int {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.flaw == applyUsesClock {
		op.Now = time.Now()
	}
	l.expire(op.Now)
	if _, taken := l.Until[op.Job]; !taken {
		l.Until[op.Job] = op.Now.Add(l.term)
	}
	if l.flaw == applyStartsTimer {
		time.AfterFunc(l.term, func() {
			l.mu.Lock()
			defer l.mu.Unlock()
			delete(l.Until, op.Job)
		})
	}
	return slices.Clone(l.Expired)
}

// Read returns the job if it is leased.
func (l *leases) Read(op leaseOp) []int {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch l.flaw {
	case readRemovesExpired:
		l.expire(op.Now)
	case readUsesClock:
		op.Now = time.Now()
	}
	if op.Now.Before(l.Until[op.Job]) {
		return []int{op.Job}
	}
	return nil
}

func (l *leases) Capture() func() ([]byte, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := ledger{maps.Clone(l.Until), slices.Clone(l.Expired)}
	switch l.flaw {
	case snapshotLacksExpired:
		now.Expired = nil
	case snapshotLacksDeadlines:
		for job := range now.Until {
			now.Until[job] = time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)
		}
	case captureUsesClock:
		maps.DeleteFunc(now.Until, func(_ int, end time.Time) bool { return time.Now().After(end) })
	}
	return func() ([]byte, error) {
		if l.encoder == nil || l.flaw != captureKeepsEncoder {
			l.encoder = gob.NewEncoder(&l.buffer) // only its first value has the types
		}
		l.buffer.Reset()
		err := l.encoder.Encode(now)
		return bytes.Clone(l.buffer.Bytes()), err
	}
}

func (l *leases) Restore(snapshot []byte) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ledger = ledger{Until: map[int]time.Time{}}
	return gob.NewDecoder(bytes.NewReader(snapshot)).Decode(&l.ledger)
}

func TestMistakesThatNeedTimeAreNamedAndShownInAFewCalls(t *testing.T) {
	for f, want := range map[flaw]string{
		expiresInMapOrder:      "^Apply depends on more than the state",
		readRemovesExpired:     "^Read changes the state",
		readUsesClock:          "^Read depends on the clock",
		applyUsesClock:         "^Apply depends on the clock",
		applyStartsTimer:       "^A timer or a goroutine changes the state",
		snapshotLacksExpired:   "^Capture leaves out a part of the state",
		snapshotLacksDeadlines: "^Capture leaves out a part of the state",
		captureUsesClock:       "^Capture or Restore depends on the clock",
		captureKeepsEncoder:    "^Capture works only once.*\nRestore fails",
	} {
		text := firstViolation(t, f.test(30*time.Second).alone)
		assert.Regexp(t, want, text)
		assert.LessOrEqual(t, callsIn(text), 8, text)
	}
}

func TestLeasesOfAnyTermExpire(t *testing.T) {
	tier.Long(t, "it tests three more machines")
	for _, term := range []time.Duration{time.Second / 10, time.Hour, 7 * 24 * time.Hour} {
		text := firstViolation(t, snapshotLacksExpired.test(term).alone)
		assert.Contains(t, text, "Capture leaves out", "a term of %v", term)
	}
}

func TestCorrectLeasesPass(t *testing.T) {
	tier.Long(t, "it tries all rules twice in each seed")
	m := noFlaw.test(30 * time.Second)
	assert.Empty(t, firstViolation(t, m.alone))
	assert.Zero(t, m.subject.LeftOut())
}
