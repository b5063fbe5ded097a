package standin_test

import (
	"encoding/gob"
	"io"
	"io/fs"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/mr/mrtest/internal/system"
	"6.824/mr/mrtest/standin/filepath"
	"6.824/mr/mrtest/standin/http"
	"6.824/mr/mrtest/standin/net"
	"6.824/mr/mrtest/standin/os"
	"6.824/mr/mrtest/standin/process"
	"6.824/mr/mrtest/standin/rpc"
)

// All files and addresses in this file are those of the simulation.

// Boxes is a service that takes a value in an interface.
type Boxes struct{}

// A Box has such a value.
type Box struct{ Value any }

type boxed struct{ N int }

func (Boxes) Put(Box, *int) error { return nil }

// putBox registers a type, and sends a value of it to a server that may have done so, too.
func putBox(h host, both bool) {
	h.start("server", func() {
		if both {
			gob.Register(process.Registered(boxed{}))
		}
		serve(func() {})
		require.NoError(h, rpc.Register(Boxes{}))
		process.Sleep(time.Hour)
	})
	process.Sleep(time.Second)
	gob.Register(process.Registered(boxed{}))
	require.NoError(h, dial().Call("Boxes.Put", Box{boxed{1}}, new(int)))
}

func TestWhatIsNotModelledEndsTheRun(t *testing.T) {
	for want, do := range map[string]func(host){
		"os.ReadFile of /proc/self/stat":   func(host) { os.ReadFile("/proc/self/stat") },
		"os.Stat of ../../etc/hostname":    func(host) { os.Stat("../../etc/hostname") },
		"os.Create of /dev/tty":            func(host) { os.Create("/dev/tty") },
		"os.MkdirAll of /home/other/mr":    func(host) { os.MkdirAll("/home/other/mr", 0o755) },
		"os.Remove of /run/user/1000/mr":   func(host) { os.Remove("/run/user/1000/mr") },
		"filepath.Glob of /dev/":           func(host) { filepath.Glob("/dev/*") },
		"os.ReadDir of /":                  func(host) { os.ReadDir("/") },
		"os.OpenFile of swapped":           func(host) { os.OpenFile("swapped", 0o666, 0o102) },
		"os.Mkdir of group":                func(host) { os.Mkdir("group", fs.ModeSetgid) },
		"net.Listen of /run/user/s":        func(host) { net.Listen("unix", "/run/user/s") },
		`the tcp address "node.invalid:1"`: func(host) { rpc.Dial("tcp", "node.invalid:1") },
		`the tcp address ":name"`:          func(host) { net.Listen("tcp", ":name") },
		`the unixpacket address "s"`:       func(host) { net.Listen("unixpacket", "s") },
		`the HTTP pattern "/rpc/"`:         func(host) { http.Handle("/rpc/", rpc.NewServer()) },
		`the HTTP path "rpc"`:              func(host) { rpc.DialHTTPPath("unix", "s", "rpc") },
		"a standin_test.boxed that only":   func(h host) { putBox(h, false) },
	} {
		o := sim.Run(t, sim.Config{Limit: time.Hour, Patience: 10 * time.Second, MayLeak: true},
			func(w *sim.World) {
				h := host{w, system.New(w)}
				h.start("a", func() { do(h) }).wait()
			})
		require.NotNil(t, o.Violation, want)
		require.Equal(t, contract.Modelled, o.Violation.Check, want)
		require.Regexp(t, `^\Q`+want+`\E.* is not simulated$`, o.Violation.Failure.What.String())
	}
	simulate(t, 1, func(h host) { h.run("a", func() { putBox(h, true) }) })
}

func TestRandomBytesFollowFromTheSeed(t *testing.T) {
	draw := func(seed int64) (ids [2][16]byte) {
		simulate(t, seed, func(h host) {
			for i, name := range []string{"a", "b"} {
				h.run(name, func() {
					f, _ := os.Open("/dev/urandom")
					_, err := io.ReadFull(f, ids[i][:])
					require.NoError(h, err)
				})
			}
		})
		return ids
	}
	first := draw(1)
	require.NotEqual(t, first[0], first[1], "two processes have the same bytes")
	require.Equal(t, first, draw(1))
	require.NotEqual(t, first, draw(2))
}

func TestLowPortsAreRoots(t *testing.T) {
	simulate(t, 1, func(h host) {
		h.run("a", func() { require.ErrorIs(h, http.ListenAndServe("", nil), os.ErrPermission) })
	})
}

// The course's skeleton removes its socket first. Real processes get a socket of our choice, so
// falling back to them would pass code that can't listen.
func TestSocketInRootsDirectoryIsDenied(t *testing.T) {
	simulate(t, 1, func(h host) {
		h.run("a", func() {
			require.Error(h, os.Remove("/var/run/mr"))
			_, err := net.Listen("unix", "/var/run/mr")
			require.ErrorIs(h, err, os.ErrPermission)
		})
	})
}
