package kvraft_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/kvraft/kvtest"
	"6.824/labrpc/labtest/linear"
)

// Concurrent appends that nobody reads have n! orders, and each gives another value. If a put that
// was called meanwhile is placed too early, the search must not try them all before it goes back.
func TestModelIgnoresTheOrderOfAppendsThatNobodyReads(t *testing.T) {
	const appends = 10
	var history []*linear.Operation
	add := func(op kvtest.Op, call, returns time.Duration, value string) {
		history = append(history, &linear.Operation{Client: len(history), Input: op,
			Call: linear.Moment{At: call}, Return: linear.Moment{At: returns},
			Answered: true, Output: kvtest.Answer{Value: value}})
	}
	add(kvtest.Op{Kind: "put", Value: "<put>"}, 1, 6, "")
	for i := range appends {
		add(kvtest.Op{Kind: "append", Value: fmt.Sprintf("<%d>", i)}, 2, 3, "")
	}
	add(kvtest.Op{Kind: "get"}, 4, 5, "<put>")
	require.Empty(t, linear.Check(kvtest.Model(), history, time.Minute))

	history[0].Return.At = 1 // so the put precedes the appends, which are lost
	verdict := linear.Judge(kvtest.Model(), history, time.Minute)
	require.Same(t, history[len(history)-1], verdict.Wrong)
}
