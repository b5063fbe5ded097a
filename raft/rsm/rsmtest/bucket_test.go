package rsmtest

import (
	"encoding/json"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"6.824/labrpc/labtest/tier"
	"6.824/raft/rsm/rsmtest/internal/machinecheck"
)

// bucket is a token bucket that refills tick by tick, so its cost grows with the time that passes.
type bucket struct {
	Tokens int
	Last   time.Time

	tick        time.Duration
	readRefills bool // a mistake
}

type take struct {
	Tokens int
	Now    time.Time
}

func drawTake(r *rand.Rand) (take, bool) { return take{1 + r.IntN(6), time.Now()}, r.IntN(3) == 0 }

func (b bucket) test() machineTest {
	return machineTest{machinecheck.NewSubject(func() *bucket { return new(b) }, drawTake)}
}

func (b *bucket) refill(now time.Time) {
	if b.Last.IsZero() {
		b.Last = now
	}
	for b.Last.Before(now) {
		b.Last = b.Last.Add(b.tick)
		b.Tokens = min(b.Tokens+1, 10)
	}
}

func (b *bucket) Apply(op take) bool {
	b.refill(op.Now)
	if b.Tokens < op.Tokens {
		return false
	}
	b.Tokens -= op.Tokens
	return true
}

func (b *bucket) Read(op take) bool {
	if b.readRefills {
		b.refill(op.Now)
	}
	return b.Tokens >= op.Tokens
}

func (b *bucket) Capture() func() ([]byte, error) {
	snapshot, err := json.Marshal(b)
	return func() ([]byte, error) { return snapshot, err }
}

func (b *bucket) Restore(snapshot []byte) error { return json.Unmarshal(snapshot, b) }

func TestAMachineMayLoopOverEveryTick(t *testing.T) {
	tier.Long(t, "it tries all rules twice in each seed")
	for _, tick := range []time.Duration{100 * time.Millisecond, time.Millisecond} {
		m := bucket{tick: tick}.test()
		assert.Empty(t, firstViolation(t, m.alone))
		assert.Positive(t, m.subject.LeftOut(), "ticks of %v", tick)
	}
}

func TestAMachineThatLoopsStillGetsShortPauses(t *testing.T) {
	m := bucket{tick: 100 * time.Millisecond, readRefills: true}.test()
	assert.Regexp(t, "^Read changes the state", firstViolation(t, m.alone))
}

// A machine may count its ticks from the date at which virtual time begins.
func TestNoOperationIsDrawnAfterYearsHavePassed(t *testing.T) {
	tier.Long(t, "it tries all rules twice in each seed")
	draw := func(r *rand.Rand) (take, bool) {
		if time.Now().Year() > 2002 {
			t.Error("an operation is drawn in", time.Now().Year())
		}
		return drawTake(r)
	}
	newBucket := func() *bucket { return &bucket{tick: 24 * time.Hour} }
	m := machineTest{machinecheck.NewSubject(newBucket, draw)}
	assert.Empty(t, firstViolation(t, m.alone))
}
