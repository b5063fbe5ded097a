package watchdog

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/mr/store"
)

// disk is a store, and each of its files. Every operation calls the function.
type disk func() error

func (d disk) Open(string) (store.Source, error) { return d, d() }
func (d disk) Create(string) (store.Sink, error) { return d, d() }
func (d disk) Rename(_, _ string) error          { return d() }
func (d disk) Sync(string) error                 { return d() }
func (d disk) Remove(string) error               { return d() }
func (d disk) List(string) ([]string, error)     { return nil, d() }
func (d disk) ReadAt([]byte, int64) (int, error) { return 0, d() }
func (d disk) Write([]byte) (int, error)         { return 0, d() }
func (d disk) Close() error                      { return d() }
func (d disk) Size() int64                       { return 0 }

func TestOperationIsBlockedFromTheSecondLookUntilItEnds(t *testing.T) {
	var w Watch
	var result error
	var looks int
	var seen [][2]bool
	look := func() {
		blocked, first := w.Blocked()
		seen = append(seen, [2]bool{blocked, first})
	}
	s := w.Store(disk(func() error {
		for range looks {
			look()
		}
		return result
	}))
	source, err := s.Open("f")
	require.NoError(t, err)
	sink, err := s.Create("f")
	require.NoError(t, err)
	for name, operation := range map[string]func() error{
		"Open":   func() error { _, err := s.Open("f"); return err },
		"Create": func() error { _, err := s.Create("f"); return err },
		"Rename": func() error { return s.Rename("f", "g") },
		"Sync":   func() error { return s.Sync("f") },
		"Remove": func() error { return s.Remove("f") },
		"ReadAt": func() error { _, err := source.ReadAt(nil, 0); return err },
		"Write":  func() error { _, err := sink.Write(nil); return err },
		"Close":  sink.Close,
	} {
		for _, result = range []error{nil, errors.New("input/output error")} {
			for looks = range 4 {
				seen = nil
				require.Equal(t, result, operation(), name)
				look()
				look()
				want := [][2]bool{{false, false}, {true, true}, {true, false}}[:looks]
				require.Equal(t, append(want, [2]bool{}, [2]bool{}), seen, name)
			}
		}
	}
}

// A careful attempt keeps trying to create or rename its marker, even while Map hangs.
func TestOnlyStepsReadsAndWritesEndTheQuiet(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var w Watch
		s := w.Store(disk(func() error { return nil }))
		source, _ := s.Open("f")
		sink, _ := s.Create("f")
		require.Zero(t, w.Quiet())
		for _, step := range []func(){
			w.Advance, func() { source.ReadAt(nil, 0) }, func() { sink.Write(nil) },
		} {
			time.Sleep(time.Minute)
			s.Create("marker")
			s.Rename("marker", "marker.idle")
			require.Equal(t, time.Minute, w.Quiet())
			step()
			require.Zero(t, w.Quiet())
		}
	})
}
