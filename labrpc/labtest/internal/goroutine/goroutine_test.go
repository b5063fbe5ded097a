package goroutine

import (
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestIDTellsLiveGoroutinesApart(t *testing.T) {
	own := ID()
	other := make(chan uintptr)
	go func() { other <- ID() }()
	require.NotEqual(t, own, <-other)
	require.Equal(t, own, ID())
}

func TestGoroutineInheritsItsGroup(t *testing.T) {
	require.Nil(t, Value())
	first := NewGroup("first", "name", "same")
	defer first.Close()
	second := NewGroup("second", "name", "same")
	defer second.Close()

	first.Enter()
	var inherited any
	var child sync.WaitGroup
	child.Go(func() { inherited = Value() })
	second.Enter()
	child.Wait()
	require.Equal(t, "first", inherited)
	require.Equal(t, "second", Value())
}
