package kvtest

import "time"

// Scenarios give servers the time that they need for an election. The course's tests assume that a
// second is enough, and so do the durations in this package. But correct implementations may have
// longer election timeouts. So each run measures the first election, and takes more time for
// everything if that was slow. The course's tests make no such allowance for the course's code.

// coursePause is longer than an election takes in the course's tests.
const coursePause = time.Second

// asCourse is [labtest.Suite.AsCourse] for this run.
func (c *Cluster) asCourse() bool { return c.suite.AsCourse(c.World) }

// measure waits for the first leader and sets the pace of the scenario.
func (c *Cluster) measure() {
	if c.Raft(0) == nil {
		return // it can't be asked
	}
	c.Leader()
	c.first = c.Now()
	if c.asCourse() {
		return
	}
	// This took at least the shortest election timeout. The longest is usually twice that. A very
	// late leader is due to split votes, not to long timeouts.
	c.pause = max(coursePause, min(c.first, 2*time.Second)*9/4)
}

// stretch converts a duration that suits the course's tests to the pace of this implementation.
func (c *Cluster) stretch(d time.Duration) time.Duration {
	return d * (c.pause / time.Millisecond) / (coursePause / time.Millisecond)
}

// electionPause is longer than an election takes in a healthy cluster.
func (c *Cluster) electionPause() time.Duration { return c.stretch(coursePause) }

// patience is how long a healthy cluster may take to elect a leader or to answer a request.
func (c *Cluster) patience() time.Duration { return c.stretch(10 * time.Second) }
