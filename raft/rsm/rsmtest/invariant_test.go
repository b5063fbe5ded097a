package rsmtest

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"6.824/labrpc/labtest/tier"
	"6.824/raft/rsm/rsmtest/internal/machinecheck"
)

// A lender leases five jobs, each for a minute. It can be replicated, even if it is hasty.
type lender struct {
	Until [5]time.Time
	hasty time.Duration // it leases a job again this long before its lease ends
}

func (l *lender) Read(op leaseOp) (free bool) { return !op.Now.Before(l.Until[op.Job]) }

func (l *lender) Apply(op leaseOp) (granted bool) {
	granted = !op.Now.Add(l.hasty).Before(l.Until[op.Job])
	if granted {
		l.Until[op.Job] = op.Now.Add(time.Minute).UTC()
	}
	return granted
}

func (l *lender) Restore(snapshot []byte) error { return json.Unmarshal(snapshot, l) }
func (l *lender) Capture() func() ([]byte, error) {
	now := *l
	return func() ([]byte, error) { return json.Marshal(now) }
}

func oneLeasePerJob(_ *lender, calls []Call[leaseOp, bool]) error {
	until := map[int]time.Time{}
	for _, c := range calls {
		if c.Read || !c.Result {
			continue
		}
		if c.Op.Now.Before(until[c.Op.Job]) {
			return fmt.Errorf("job %d has two live leases", c.Op.Job)
		}
		until[c.Op.Job] = c.Op.Now.Add(time.Minute)
	}
	return nil
}

// tryLender returns the first violation of a lender.
func tryLender(t *testing.T, hasty time.Duration,
	invariants ...func(*lender, []Call[leaseOp, bool]) error) string {
	draw := func(r *rand.Rand) (leaseOp, bool) {
		return leaseOp{r.IntN(5), time.Now()}, r.IntN(2) == 0
	}
	newLender := func() *lender { return &lender{hasty: hasty} }
	m := machineTest{machinecheck.NewSubject(newLender, draw, invariants...)}
	return firstViolation(t, m.alone)
}

func TestABrokenInvariantIsShownInTheCallsThatItNeeds(t *testing.T) {
	text := tryLender(t, 10*time.Second, oneLeasePerJob)
	assert.Regexp(t, `^An invariant is broken: job \d has two live leases`, text)
	assert.Equal(t, 2, callsIn(text), text)
}

func TestAnInvariantThatHoldsPasses(t *testing.T) {
	tier.Long(t, "it tries all rules twice in each seed")
	assert.Empty(t, tryLender(t, 0, oneLeasePerJob))
}

func TestEachInvariantSeesTheStateFromTheStart(t *testing.T) {
	for _, leased := range []int{0, 3} {
		text := tryLender(t, 0, oneLeasePerJob, func(l *lender, _ []Call[leaseOp, bool]) error {
			n := 0
			for _, until := range l.Until {
				if !until.IsZero() {
					n++
				}
			}
			if n == leased {
				return errors.New("too many")
			}
			return nil
		})
		assert.Contains(t, text, "too many")
		assert.Equal(t, leased, callsIn(text), text)
	}
}

func TestThePanicOfAnInvariantIsReported(t *testing.T) {
	text := tryLender(t, 0, func(_ *lender, calls []Call[leaseOp, bool]) error {
		_ = calls[len(calls)-1]
		return nil
	})
	assert.Contains(t, text, "invariant panics at invariant_test.go:")
}
