// Package versiontest tests key/value stores whose values have versions, as the course has them
// since 2025: a put names the version that it replaces, and a clerk that can't know whether its
// put was executed returns ErrMaybe. The suites of all such stores share it. This package is not a
// stable API.
//
// [Scenarios] are for any store, and need a function that starts one:
//
//	func start(w *sim.World, servers int) (clerk func(client string) versiontest.Clerk) {
//		// add machines to w, and start them
//		return func(client string) versiontest.Clerk {
//			return MakeClerk(tester.NewClnt(func(server string) *labrpc.ClientEnd {
//				return w.Dial(client, server)
//			}), servers)
//		}
//	}
//
// A scenario of the store's own makes [Clients] with such a function, and does to the servers what
// it is about while they are busy:
//
//	c := versiontest.New(w, start(w, 5))
//	l := c.Load(versiontest.Load{Clients: 5})
//	// crash, partition, …
//	l.Finish(versiontest.Patience, "all servers are connected again")
//
// What clients see is checked, at once as far as possible, and as a whole after the run.
package versiontest
