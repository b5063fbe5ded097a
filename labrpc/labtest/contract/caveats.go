package contract

import "6.824/labrpc/labtest/internal/checks"

// Keys of [Result.Counters] from which [Caveats] are derived.
const (
	// Unlucky is 1 if the run missed one of the MIT course's bounds on time or RPCs, but was
	// forgiven. After such a miss, the test is run with additional seeds, called control seeds.
	// The miss is forgiven if misses are rare among the control seeds.
	Unlucky = "bad luck"
	// ControlSeeds is the number of control seeds that were run.
	ControlSeeds = "control seeds"
	// FailedControls is the number of control seeds that also missed a bound.
	FailedControls = "control seeds failed"
	// Timed is 1 if the run measures the code's speed. The measurement uses virtual time, which
	// excludes CPU time. The course's own test uses real time.
	Timed = "timed without CPU time"
)

// Caveats returns warnings that qualify a test's verdict: reasons why the course's original test
// may still fail, and faults that could not affect the code. seeds is the number of the test's
// runs, and sums holds their counters, summed by name.
func Caveats(test string, seeds int, sums map[string]int64) []Message {
	var caveats []Message
	if forgiven := sums[Unlucky]; forgiven > 0 {
		// Every forgiven run reports the same control seeds, so divide to count them once.
		misses := forgiven + sums[FailedControls]/forgiven
		runs := int64(seeds) + sums[ControlSeeds]/forgiven
		caveats = append(caveats, Say("%s missed a bound of the course in %d of %d runs. "+
			"That counts as bad luck and costs no points, but the course's own test can fail "+
			"as often.", test, misses, runs))
	}
	if sums[Timed] > 0 {
		caveats = append(caveats, Say("Speed here omits CPU time, such as that of persist. "+
			"With the course's own tests, go test -run Speed counts it."))
	}
	for _, facility := range unusedFacilities {
		if sums[facility.counter] > 0 {
			caveats = append(caveats, facility.advice)
		}
	}
	return caveats
}

// unusedFacilities lists the warnings about faults that had no effect, because the code does not
// use the targeted facility of its simulated machine, such as the clock or the disk.
var unusedFacilities = []struct {
	counter string // the key in [Result.Counters] that triggers the warning
	advice  Message
}{
	{
		counter: checks.ClockUnused,
		advice: Say("Clock skew does not change time.Now, time.Since or time.Sleep. " +
			"If your nodes use these, write Node.Now and Node.After of package loop instead."),
	},
	{
		counter: checks.GateUnused,
		advice: Say("A pause holds a node's messages, but not its own goroutines. " +
			"To pause their work too, run it on loop.Start(p), or call p.Gate before each step."),
	},
	{
		counter: checks.DiskUnused,
		advice: Say("Disk faults don't reach package os, and no node has used its " +
			"simulated disk. If your nodes keep files, keep them on p.Open()."),
	},
	{
		counter: checks.PeersUnused,
		advice: Say("A wrong list of peers reaches only a node that gets its list " +
			"from p.Peers, and none has."),
	},
}
