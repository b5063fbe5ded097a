package killed

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
)

func TestWhichEndsComeFromOutside(t *testing.T) {
	type end struct{ exit, stderr string }
	for _, e := range []end{
		{"signal: killed", "panic: the code only prints this"},
		{"signal: CPU time limit exceeded (core dumped)", ""},
		{"exit status 143", ""},
		{"exit status 2", "SIGABRT: abort\nPC=0x47 m=0 sigcode=0\n"},
		{"exit status 2", "fatal error: runtime: out of memory\n"},
		{"exit status 2", "runtime: failed to create new OS thread (have 2 already; errno=11)\n"},
	} {
		assert.True(t, FromOutside(errors.New(e.exit), e.stderr), e)
	}
	for _, e := range []end{
		{"exit status 1", "worker: signal: killed"},
		{"signal: aborted", "panic: oops"},
		{"exit status 2", "panic: out of memory"},
		{"exit status 2", "SIGSEGV: segmentation violation\nPC=0x47 m=0 sigcode=1 addr=0x0\n"},
		{"exit status 66", "WARNING: DATA RACE"},
	} {
		assert.False(t, FromOutside(errors.New(e.exit), e.stderr), e)
	}
}

func TestRetryEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		calls := func(ctx context.Context, deaths int) (n int) {
			Retry(ctx, func() bool {
				n++
				return n <= deaths
			})
			return n
		}
		ctx, cancel := context.WithCancel(t.Context())
		assert.Equal(t, 3, calls(ctx, 2))
		assert.Equal(t, Attempts, calls(ctx, 100))
		cancel()
		assert.Equal(t, 1, calls(ctx, 100))
	})
}
