package bubble

import (
	"runtime/debug"
	"testing"

	"github.com/stretchr/testify/require"
)

// Somebody who waits for an answer is shown where the code under test asks, not where the harness
// waits.
func TestPlaceIsInTheCodeUnderTest(t *testing.T) {
	const asks = "\nlab.code/shardkv1/shardgrp.(*Clerk).Put(0x1)\n\t/lab/client.go:74 +0x2f\n"
	for _, call := range []string{
		"time.Sleep(0x1)\n\t/go/time.go:300 +0xf",
		"6.824/labrpc.(*ClientEnd).Call(0x1)\n\t/kit/end.go:31 +0xf",
		"lab.code/tester1.(*Clnt).Call(0x1)\n\t/kit/client.go:31 +0xf",
	} {
		g := goroutine{stack: call + asks}
		require.Equal(t, "shardgrp.(*Clerk).Put (/lab/client.go:74)", g.location().String())
	}
}

func TestPanickedShowsTheCodeUnderTest(t *testing.T) {
	const caught = "goroutine 7 [running]:\nruntime/debug.Stack()\n\t/go/stack.go:26 +0x5e\n" +
		"6.824/labrpc/labtest/sim.(*World).catch(0x1)\n\t/kit/actor.go:184 +0x39\n" +
		"panic({0x1?, 0x2?})\n\t/go/panic.go:860 +0x13a\n"
	const code = "lab.code/lock.(*Lock).Release(0x1)\n\t/lab/lock.go:67 +0x5e\n" +
		"sort.Slice(0x1)\n\t/go/sort.go:3 +0x5e\nlab.code/lock.F()\n\t/lab/lock.go:80 +0x5e"
	const called = "\n6.824/labrpc/labtest/sim.(*World).Go.func1()\n\t/kit/actor.go:38 +0xd6\n" +
		"created by 6.824/labrpc/labtest/sim.(*World).act in goroutine 5\n\t/kit/actor.go:1 +0xa5"
	require.Equal(t, code, TrimPanicStack(caught+code+called))
	require.Equal(t, code, TrimPanicStack(caught+code))
	const suite = "6.824/kvraft/kvtest.(*clerk).Get(0x1)\n\t/kit/client.go:145 +0x5e"
	require.Equal(t, code, TrimPanicStack(caught+code+"\n"+suite+called))
	require.Equal(t, suite, TrimPanicStack(caught+suite+called))
	for _, other := range []string{"", "no traceback", caught, caught + called[1:]} {
		require.Equal(t, other, TrimPanicStack(other))
	}
}

func TestRealPanicShowsTheCodeUnderTest(t *testing.T) {
	defer func() {
		require.NotNil(t, recover())
		stack := string(debug.Stack())
		require.Equal(t, "add", PanicLines(stack)[0].Func)
		require.NotContains(t, TrimPanicStack(stack), "debug.Stack")
	}()
	var missing *counter
	missing.add()
}
