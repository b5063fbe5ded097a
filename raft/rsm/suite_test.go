package rsm_test

import (
	"testing"

	"6.824/raft/rsm/rsmtest"
)

var suite = rsmtest.Suite()

func TestSlowApply(t *testing.T)            { suite.Test(t) }
func TestCrashInApply(t *testing.T)         { suite.Test(t) }
func TestCrashWhilePaused(t *testing.T)     { suite.Test(t) }
func TestDiskFailsInApply(t *testing.T)     { suite.Test(t) }
func TestSnapshotFallsDue(t *testing.T)     { suite.Test(t) }
func TestSnapshotOvertakes(t *testing.T)    { suite.Test(t) }
func TestReadAfterRestart(t *testing.T)     { suite.Test(t) }
func TestSessionOrderRestored(t *testing.T) { suite.Test(t) }

func TestStalls(t *testing.T)              { suite.Test(t) }
func TestStallsWithSnapshots(t *testing.T) { suite.Test(t) }
