package rsmtest

import (
	"encoding/json"
	"math/big"
	"math/rand/v2"
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"6.824/raft/rsm/rsmtest/internal/machinecheck"
)

// A register has one number, which a function of the test changes.
type register[Op any] struct {
	N    int
	next func(int, Op) int
}

func (r *register[Op]) Apply(op Op) int        { r.N = r.next(r.N, op); return r.N }
func (r *register[Op]) Read(Op) int            { return r.N }
func (r *register[Op]) Restore(b []byte) error { return json.Unmarshal(b, &r.N) }

func (r *register[Op]) Capture() func() ([]byte, error) {
	n := r.N
	return func() ([]byte, error) { return json.Marshal(n) }
}

// registerTest returns the test of a register whose operations are drawn from a list.
func registerTest[Op any](next func(int, Op) int, ops ...Op) machineTest {
	return machineTest{machinecheck.NewSubject(
		func() *register[Op] { return &register[Op]{next: next} },
		func(r *rand.Rand) (Op, bool) { return ops[r.IntN(len(ops))], r.IntN(3) == 0 })}
}

type update struct {
	Value *int
	Rows  []struct{ Tags []string }
	At    time.Time
	Host  netip.Addr
	Big   *big.Int
}

func TestOperationThatArrivesChangedIsNamed(t *testing.T) {
	type stamped struct {
		time.Time
		Value int
	}
	asNumber := func(b bool) int { return map[bool]int{true: 1}[b] }
	for want, m := range map[string]machineTest{
		"Encoding changes update.Value,": registerTest(func(n int, u update) int {
			return n + asNumber(u.Value != nil)
		}, update{}, update{Value: new(0)}, update{Value: new(7)}),
		"Encoding changes update.Rows.Tags,": registerTest(func(n int, u update) int {
			return n + asNumber(u.Rows[0].Tags != nil)
		}, update{Rows: []struct{ Tags []string }{{[]string{}}}}),
		"Encoding changes update.At,": registerTest(func(_ int, u update) int {
			return len(u.At.Location().String())
		}, update{At: time.Unix(5, 0).In(time.FixedZone("office", 3600))}),
		"leaves out the field rsmtest.stamped.Value": registerTest(
			func(_ int, s stamped) int { return s.Value }, stamped{time.Unix(5, 0), 1}),
	} {
		text := firstViolation(t, m.alone)
		assert.Contains(t, text, want)
		assert.LessOrEqual(t, callsIn(text), 2)
	}
}

// The machine also overwrites its operations, which draw returns again and again.
func TestMachineMayIgnoreWhatEncodingChanges(t *testing.T) {
	m := registerTest(func(n int, u update) int {
		if u.Value != nil {
			n, *u.Value = n+*u.Value, 100
		}
		if u.Host == netip.IPv6Loopback() {
			n += int(u.Big.Add(u.Big, u.Big).Int64())
		}
		return n + len(u.Rows)
	}, update{Value: new(0), Rows: []struct{ Tags []string }{}}, update{Value: new(7)},
		update{Host: netip.IPv6Loopback(), Big: big.NewInt(3)})
	assert.Empty(t, firstViolation(t, m.alone))
}
