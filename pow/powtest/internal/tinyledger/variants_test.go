package tinyledger_test

import (
	"testing"

	"6.824/labrpc/labtest"
	"6.824/pow/powtest"
	"6.824/pow/powtest/internal/tinyledger"
)

// These tests attach the ledger as one with messages of its own. The suite sees only the methods of
// a powtest.Payer or a powtest.Node, and so can neither read the blocks nor send any.
// They must come after TestTinyLedger, because mutants meet the first test that has a scenario.

func TestOwnFormat(t *testing.T) {
	powtest.Run(t, powtest.Implementation[powtest.Payer]{
		Make:   func(p powtest.Peer) (powtest.Payer, error) { return start(p) },
		Supply: supply,
	}, labtest.Can(powtest.Persistence, powtest.Retargeting, labtest.Machines),
		labtest.FewSeeds(2), labtest.Tiered())
}

// TestErasing checks that a ledger with a format of its own may lose its chain if it crashes while
// it changes chains. Only the lab's contract and pow's protocol forbid that.
func TestErasing(t *testing.T) {
	suite := powtest.Suite(powtest.Implementation[powtest.Node]{
		Make: func(p powtest.Peer) (powtest.Node, error) {
			c := config(p)
			c.Disk = erasingDisk{p.Disk}
			return startWith(p, c)
		},
	}, labtest.Can(powtest.Persistence), labtest.FewSeeds(1))
	t.Run("TestCrashInReorg", suite.Test)
}

// erasingDisk removes the first block before each write, and puts it back with that write.
type erasingDisk struct{ tinyledger.Disk }

func (d erasingDisk) Replace(files map[string][]byte) error {
	const name = "block 0"
	if first, ok := d.Read(name); ok {
		if err := d.Disk.Replace(map[string][]byte{name: nil}); err != nil {
			return err
		}
		files[name] = first
	}
	return d.Disk.Replace(files)
}
