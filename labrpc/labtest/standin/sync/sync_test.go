package sync

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestLockIsHeldWhileTimePasses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m RWMutex
		var order []string
		began := time.Now()
		hold := func(name string, l Locker, d time.Duration) {
			go func() {
				l.Lock()
				defer l.Unlock()
				if name != "reader" { // of which there are two at a time
					order = append(order, name)
				}
				time.Sleep(d)
			}()
			synctest.Wait()
		}
		hold("first", &m, time.Second)
		hold("second", &m, time.Second)
		hold("reader", m.RLocker(), time.Second)
		hold("reader", m.RLocker(), 2*time.Second)
		hold("last", &m, time.Second)
		require.False(t, m.TryLock())
		require.False(t, m.TryRLock())
		m.Lock()
		require.Equal(t, 5*time.Second, time.Since(began))
		require.Equal(t, []string{"first", "second", "last"}, order)
		m.Unlock()

		var stuck []string
		OnStuck(func(wants, took string) { stuck = append(stuck, wants, took) })
		defer OnStuck(nil)
		hold("slow", &m, 3*time.Second)
		m.Lock()
		require.Len(t, stuck, 2)
		m.Unlock()
		for _, at := range stuck {
			require.Regexp(t, `^sync\.TestLock.* \(sync_test\.go:\d+\)$`, at)
		}

		require.True(t, m.TryRLock())
		require.Panics(t, m.Unlock)
		m.RUnlock()
		require.Panics(t, m.RUnlock)
	})
}

func TestBusyLoop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m Mutex
		leader := false
		time.AfterFunc(time.Second, func() {
			m.Lock()
			defer m.Unlock()
			leader = true
		})
		for elected := false; !elected; {
			m.Lock()
			elected = leader
			m.Unlock()
		}
	})
}
