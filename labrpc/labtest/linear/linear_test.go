package linear_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/linear"
)

// A get begins in the step in which a put returns, and misses it.
func TestAClientSeesItsOwnLastWrite(t *testing.T) {
	model := linear.Registers(func(r request) string { return r.Key },
		func(old int, r request) (int, bool) { return max(old, r.Put), r.ReadOnly() })
	at := func(d time.Duration) linear.Moment { return linear.Moment{At: d} }
	for client, legal := range []bool{false, true} {
		failure := linear.Check(model, []*linear.Operation{
			{Input: request{"x", 7}, Call: at(1), Return: at(2), Answered: true},
			{Client: client, N: 1, Input: request{Key: "x"}, Output: 0, Call: at(2), Return: at(3),
				Answered: true},
		}, time.Minute)
		require.Equal(t, legal, failure == "", failure)
	}
}
