// Package replicated runs a state machine of yours on several servers, over TCP and on real files.
// The service executes each write once, survives kill -9 of any or all of its servers, and answers
// while a majority of them runs.
//
// Write a type with the four methods of a [Machine], for operations and results of your own types:
//
//	Apply(op Op) Result              // executes a write: the same way on every server
//	Read(op Op) Result               // executes a read, and changes nothing
//	Capture() func() ([]byte, error) // copies the state, and returns a function that encodes it
//	Restore(snapshot []byte) error   // replaces the whole state with an encoded one
//
// Describe the service once, for its servers and its clients:
//
//	queue := replicated.Service[Op, Result]{
//		Name:  "queue",
//		Addrs: []string{"127.0.0.1:7000", "127.0.0.1:7001", "127.0.0.1:7002"},
//	}
//
// Each server is one call of [Service.Serve], with a new machine, the index of its address, and a
// folder of its own. The very first start needs all servers.
//
//	err := queue.Serve(ctx, &jobs{}, 0, "data/0")
//
// A client is one call of [Service.Dial]:
//
//	client, err := queue.Dial()
//	defer client.Close()
//	result, err := client.Write(ctx, op) // or client.Read
//
// By default, all addresses must be on loopback, and on Linux the servers refuse other users. For
// other addresses, set [Service].Certs.
//
// [6.824/raft/rsm/rsmtest.TestMachine] tests a machine under faults, and `lab new service` writes
// a module to begin with. main/docs/reference/replicated.md lists the errors and the limits.
package replicated
