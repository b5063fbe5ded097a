package sim_test

import (
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/sim"
)

// A client records a request. If the call fails, the server may have executed it all the same.
func ExampleHistory_Invoke() {
	var history *sim.History // from sim.NewHistory
	var client *sim.Actor    // client number 0, from World.Go or a Workload

	done := history.Invoke(0, 5)
	var total int
	if client.Dial("server").Call("Counter.Add", 5, &total) {
		done(total)
	} else {
		done(linear.Unknown{})
	}
}
