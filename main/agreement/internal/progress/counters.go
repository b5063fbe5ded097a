package progress

// CountFinalized names the counter of finalized blocks. The monitor of each chain protocol raises
// it, and the scenarios of package chaintest read it.
const CountFinalized = "finalized"

// CountFinalizedBy names the counter of the blocks that one replica has finalized.
func CountFinalizedBy(replica string) string { return "finalized by " + replica }
