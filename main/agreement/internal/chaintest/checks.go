package chaintest

import (
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/internal/progress"
)

// This package declares no check of its own. The set lists the shared one that it reports.
var _ = sim.NewCheckSet(progress.MissedBlocksAreFetched)
