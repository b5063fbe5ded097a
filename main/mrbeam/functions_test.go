package main

import (
	"fmt"
	"iter"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/mr"
	"6.824/mr/shuffle"
)

// reduceWithLoops runs a Reduce that counts the three values of a key in each of its loops.
func reduceWithLoops(t *testing.T, loops int) (result string, err error) {
	f := reduceFn{Reduces: 1, app: mr.App{Partition: shuffle.Hash}}
	f.app.Reduce = func(_ *mr.Task, _ string, values iter.Seq[string]) string {
		count := 0
		for range loops {
			count = len(slices.Collect(values))
		}
		return fmt.Sprint(count)
	}
	left := 3
	next := func(*[]byte) bool {
		left--
		return left >= 0
	}
	err = f.ProcessElement(t.Context(), []byte("key"), next, func(_ int64, line Line) {
		result = string(line.Value)
	})
	return result, err
}

func TestReduceMayLoopOnlyOnce(t *testing.T) {
	result, err := reduceWithLoops(t, 1)
	require.NoError(t, err)
	require.Equal(t, "3", result)

	_, err = reduceWithLoops(t, 2)
	require.ErrorContains(t, err, "second loop")
}
