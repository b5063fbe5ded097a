package contract

import "6.824/labrpc/labtest/internal/checks"

// The counters behind [Caveats].
const (
	// Unlucky is 1 in a run that has missed a bound of the course by bad luck, which is no failure.
	Unlucky = "bad luck"
	// ControlSeeds is, in such a run, the number of further seeds that have confirmed that.
	ControlSeeds = "control seeds"
	// FailedControls is the number of those that have missed a bound, too.
	FailedControls = "control seeds failed"
	// Timed is 1 in a run that measures a speed which the course measures in real time.
	Timed = "timed without CPU time"
)

// Caveats returns the reasons why the course's own test may fail although its namesake passes,
// and the faults that could not reach the code, given the sums of the counters over some seeds.
func Caveats(test string, seeds int, sums map[string]int64) (all []Message) {
	if n := sums[Unlucky]; n > 0 {
		all = append(all, Say("%s missed a bound of the course in %d of %d runs. That counts as "+
			"bad luck and costs no points, but the course's own test can fail as often.",
			test, n+sums[FailedControls]/n, int64(seeds)+sums[ControlSeeds]/n))
	}
	if sums[Timed] > 0 {
		all = append(all, Say("Speed here omits CPU time, such as that of persist. "+
			"With the course's own tests, go test -run Speed counts it."))
	}
	for _, u := range unreached {
		if sums[u.counter] > 0 {
			all = append(all, u.advice)
		}
	}
	return all
}

// unreached says what code must use for a fault to reach it.
var unreached = []struct {
	counter string
	advice  Message
}{
	{checks.ClockUnused, Say("Clock skew does not change time.Now, time.Since or time.Sleep. " +
		"If your nodes use these, write Node.Now and Node.After of package loop instead.")},
	{checks.GateUnused, Say("A pause holds a node's messages, but not its own goroutines. " +
		"To pause their work too, run it on loop.Start(p), or call p.Gate before each step.")},
	{checks.DiskUnused, Say("Disk faults don't reach package os, and no node has used its " +
		"simulated disk. If your nodes keep files, keep them on p.Open().")},
	{checks.PeersUnused, Say("A wrong list of peers reaches only a node that gets its list " +
		"from p.Peers, and none has.")},
}
