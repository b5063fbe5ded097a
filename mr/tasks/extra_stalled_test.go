package tasks

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestOnlyStalledWorkersShareTheirTask(t *testing.T) {
	for _, how := range []string{"deaf", "blocked", "slow"} {
		tab := New(Config{Maps: 1, Reduces: 1, Lease: 10, NoBackups: true})
		a := tab.Ask(0, "a", "", 1)
		for now := range time.Duration(11) {
			switch how {
			case "deaf":
				tab.Ask(now, "a", "", 1)
			case "blocked":
				require.True(t, tab.Heartbeat(now, "a", a.ID, a.Attempt, Progress{Blocked: true}))
			case "slow":
				tab.Heartbeat(now, "a", a.ID, a.Attempt, Progress{})
			}
			tab.Tick(now)
			b := tab.Ask(now, "b", "", uint64(now+1))
			require.Equal(t, now == 10 && how != "slow", b.Action == Run, "%s at %d", how, now)
		}
		require.Equal(t, Wait, tab.Ask(10, "c", "", 1).Action, how)
		require.True(t, tab.Finish(11, a.ID, a.Attempt, nil), how)
	}
}

func TestFailedTaskDoesNotWaitForStalledWorker(t *testing.T) {
	tab := New(Config{Maps: 2, Reduces: 1, Lease: 10, NoBackups: true})
	a, b := tab.Ask(0, "a", "", 1), tab.Ask(0, "b", "", 1)
	tab.Finish(1, a.ID, a.Attempt, nil) // a never hears the reply
	tab.Fail(1, b.ID, b.Attempt, Failure{Record: -1})
	require.Equal(t, Wait, tab.Ask(2, "b", "", 2).Action)
	tab.Heartbeat(10, "a", a.ID, a.Attempt, Progress{})
	require.Equal(t, Run, tab.Ask(10, "b", "", 3).Action)
}

func TestFailedTaskDoesNotWaitForFullDisk(t *testing.T) {
	tab := New(Config{Maps: 1, Reduces: 1})
	a := tab.Ask(0, "a", "", 1)
	tab.Fail(1, a.ID, a.Attempt, Failure{Record: -1})
	b := tab.Ask(2, "b", "", 1)
	tab.Fail(3, b.ID, b.Attempt, Failure{Kind: Storage})
	require.Equal(t, Run, tab.Ask(4, "a", "", 2).Action)
}

func TestHungTaskGoesToAWorkerOnWhichItHasFailed(t *testing.T) {
	tab := New(Config{Maps: 1, Reduces: 1, Lease: 10})
	a := tab.Ask(0, "a", "", 1)
	tab.Fail(1, a.ID, a.Attempt, Failure{Record: -1})
	b := tab.Ask(1, "b", "", 1)
	tab.Heartbeat(10, "b", b.ID, b.Attempt, Progress{Quiet: 99})
	require.Equal(t, Wait, tab.Ask(10, "a", "", 2).Action)
	tab.Heartbeat(11, "b", b.ID, b.Attempt, Progress{Quiet: 100})
	require.Equal(t, Run, tab.Ask(11, "a", "", 3).Action)
}

// While a map task is repeated, reduce tasks get no backups.
func TestFailedMapTaskDoesNotWaitForAHungReduce(t *testing.T) {
	tab := New(Config{Maps: 1, Reduces: 2, Lease: 10})
	m := tab.Ask(0, "a", "", 1)
	tab.Finish(0, m.ID, m.Attempt, nil)
	a, b := tab.Ask(0, "a", "", 2), tab.Ask(0, "b", "", 1)
	tab.Fail(1, a.ID, a.Attempt, Failure{Kind: Lost, Lost: []Input{{0, m.Attempt}}})
	m = tab.Ask(1, "a", "", 3)
	tab.Fail(2, m.ID, m.Attempt, Failure{Record: -1})
	require.Equal(t, Wait, tab.Ask(2, "a", "", 4).Action)
	tab.Heartbeat(100, "b", b.ID, b.Attempt, Progress{Quiet: 100})
	require.Equal(t, Run, tab.Ask(100, "a", "", 5).Action)
}
