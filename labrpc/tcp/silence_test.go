package tcp

import (
	"bufio"
	"context"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func discard(_ context.Context, in *bufio.Reader) error {
	_, err := io.Copy(io.Discard, in)
	return err
}

// holdBack reads nothing.
func holdBack(ctx context.Context, _ *bufio.Reader) error {
	<-ctx.Done()
	return nil
}

func TestConnectionEndsAtTheTickThatCompletesTheTimeout(t *testing.T) {
	const timeout, forever = time.Second, time.Minute
	for name, c := range map[string]struct {
		receive   func(context.Context, *bufio.Reader) error
		theyRead  bool
		wantAfter time.Duration
	}{
		"they only read":       {discard, true, timeout},
		"they are frozen":      {discard, false, timeout},
		"held back":            {holdBack, true, forever},
		"held back and frozen": {holdBack, false, timeout},
	} {
		synctest.Test(t, func(t *testing.T) {
			here, there := pipe(t)
			if c.theyRead {
				go io.Copy(io.Discard, there)
			}
			ctx, cancel := context.WithTimeout(t.Context(), forever)
			defer cancel()
			conn, out, start := newConn(here, timeout), newOutbox(1), time.Now()
			defer out.close()
			conn.theirs = time.Hour
			err := conn.exchange(ctx, out, c.receive)
			require.Equal(t, c.wantAfter, time.Since(start), name)
			require.Equal(t, c.wantAfter == timeout, err == errSilent, name)
		})
	}
}

func TestSidesWithDifferentTimeoutsStayConnectedWhileIdleOrHeldBack(t *testing.T) {
	const short, long = time.Second, time.Hour
	for _, timeouts := range [][2]time.Duration{{short, long}, {long, short}} {
		for _, calls := range []uint64{0, 3} {
			synctest.Test(t, func(t *testing.T) {
				here, there := pipe(t)
				echo := &Echo{release: make(chan struct{})}
				defer close(echo.release)
				server := newNode(t, Config{Name: "s", Timeout: timeouts[0], MaxCalls: 1})
				server.handshakes <- struct{}{}
				go server.serveConn(there, &Services{Clients: serverOf(echo)})

				caller := newNode(t, Config{Timeout: timeouts[1]})
				g := caller.introduce()
				g.Method = "Echo.Wait"
				c, err := caller.greet(here, g)
				require.NoError(t, err)
				out := newOutbox(1000)
				defer out.close()
				for call := range calls {
					out.add(frame{call: call + 1, payload: requestOf([]byte{})}, false)
				}
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				require.ErrorIs(t, c.exchange(ctx, out, discard), context.DeadlineExceeded)
			})
		}
	}
}

func TestCallerCannotAskForMorePingsThanTheBound(t *testing.T) {
	for _, timeout := range []int64{-1, 0, 1} {
		synctest.Test(t, func(t *testing.T) {
			c, err := connect(t, newNode(t, Config{Name: "s"}), new(Echo),
				greeting{Timeout: timeout})
			require.NoError(t, err)
			start := time.Now()
			_, err = io.CopyN(io.Discard, c.in, 3*frameHeader)
			require.NoError(t, err)
			require.Equal(t, 3*minTick, time.Since(start))
		})
	}
}
