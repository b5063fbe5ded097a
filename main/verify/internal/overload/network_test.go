//go:build !race

package overload

import (
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"6.824/labrpc"
)

const (
	kiB = 1 << 10
	miB = 1 << 20
	ms  = time.Millisecond
)

// A link describes the connection between any two machines.
type link struct {
	delay     time.Duration // in one direction
	bandwidth int           // in bytes per second
}

var (
	lan  = link{200 * time.Microsecond, 1250e6}
	wan  = link{25 * ms, 125e6}
	slow = link{25 * ms, 1250e3}
)

// onNetwork calls f in virtual time, with a network that has no faults. It runs on one thread,
// where goroutines take their turns in nearly the same order every time. The race detector would
// shuffle that order, so the tests that call this function are not built with it.
func onNetwork(t *testing.T, l link, f func(*testing.T, *labrpc.Network)) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	synctest.Test(t, func(t *testing.T) {
		net := labrpc.MakeNetwork()
		net.SetDefault(labrpc.Conditions{Delay: labrpc.Constant(l.delay), Bandwidth: l.bandwidth})
		t.Cleanup(func() {
			net.Cleanup()
			time.Sleep(time.Minute) // until all calls have ended
		})
		limit := time.AfterFunc(10*time.Minute, func() { panic(t.Name() + " does not end") })
		defer limit.Stop()
		f(t, net)
	})
}

// serve adds a server with the RPC handlers of some receivers.
func serve(net *labrpc.Network, name string, receivers ...any) {
	server := labrpc.MakeServer()
	for _, receiver := range receivers {
		server.AddService(labrpc.MakeService(receiver))
	}
	net.AddServer(name, server)
}
