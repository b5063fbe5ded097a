package rsm_test

import (
	"testing"

	"6.824/raft/rsm/rsmtest"
)

var suite = rsmtest.Suite()

// A server whose service takes seconds to apply an operation still votes, follows and leads (Raft
// extended, §5.2).
// The body is in rsmtest/scenarios.go: func slowApply.
func TestSlowApply(t *testing.T) { suite.Test(t) }

// A server is killed while its service applies an operation: all waiting calls return at once.
// The body is in rsmtest/scenarios.go: func crashInApply.
func TestCrashInApply(t *testing.T) { suite.Test(t) }

// A server crashes while it is paused before an operation: its service never applies it.
// The body is in rsmtest/scenarios.go: func crashWhilePaused.
func TestCrashWhilePaused(t *testing.T) { suite.Test(t) }

// A server's Raft fails while its service is busy: all waiting calls return at once.
// The body is in rsmtest/scenarios.go: func diskFailsInApply.
func TestDiskFailsInApply(t *testing.T) { suite.Test(t) }

// A snapshot that falls due while another is being saved is taken next, even if no operation
// follows (Raft extended, §7).
// The body is in rsmtest/scenarios.go: func snapshotFallsDue.
func TestSnapshotFallsDue(t *testing.T) { suite.Test(t) }

// A service that is far behind continues from a snapshot, and waiting reads are answered (Raft
// extended, §7).
// The body is in rsmtest/scenarios.go: func snapshotOvertakes.
func TestSnapshotOvertakes(t *testing.T) { suite.Test(t) }

// A read at a server that is still replaying its log waits for what was committed before (Ongaro's
// dissertation, §6.4).
// The body is in rsmtest/scenarios.go: func readAfterRestart.
func TestReadAfterRestart(t *testing.T) { suite.Test(t) }

// A server that has restored a snapshot drops the same sessions as the others (Ongaro's
// dissertation, §6.3).
// The body is in rsmtest/scenarios.go: func sessionOrderRestored.
func TestSessionOrderRestored(t *testing.T) { suite.Test(t) }

// Clients repeat their requests at a busy service: none that was refused is executed.
// The body is in rsmtest/refusals.go: func refusals.
func TestRefusals(t *testing.T) { suite.Test(t) }

// Goroutines stall while leaders are deposed and servers restart.
// The body is in rsmtest/scenarios.go: func Suite.
func TestStalls(t *testing.T) { suite.Test(t) }

// Goroutines stall while leaders are deposed and servers restart from snapshots.
// The body is in rsmtest/scenarios.go: func Suite.
func TestStallsWithSnapshots(t *testing.T) { suite.Test(t) }
