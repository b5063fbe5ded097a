package replicated

// A Machine is the state of a service, with the operations on it. Each server has its own, and
// calls its methods one at a time, so it needs no lock. If Apply or Restore panics, that server
// stops. If Read panics, the server logs the stack and goes on, and the client gets an error. If
// the function of Capture fails, the server logs that, and its log grows.
//
// Op and Result travel over the network, and are stored. Use numbers, strings, slices, maps and
// structs with exported fields. Report a failed operation in its result as a string or a code: an
// error can't be encoded. An empty slice and a pointer to a zero value arrive as nil.
//
// A result must share no memory with the state, since it is sent while later writes are applied.
type Machine[Op, Result any] interface {
	// Apply executes a write. Every server applies the same writes in the same order, and must get
	// the same state and results. So Apply may not use the clock, random numbers, the order of a
	// map, or anything outside the machine: let the client put such values into the operation. A
	// server that restarts applies the writes since its last snapshot again.
	Apply(op Op) Result

	// Read executes an operation that changes nothing. It sees all writes that were acknowledged
	// before the client called [Client.Read].
	Read(op Op) Result

	// Capture returns a function that encodes the present state as a snapshot, which replaces the
	// log of writes. The function runs on another goroutine while Apply goes on, so Capture must
	// first copy all that Apply can change, including maps and slices.
	Capture() func() ([]byte, error)

	// Restore replaces the whole state with that of a snapshot. The machine may have a state
	// already, so clear it first: json.Unmarshal, for one, merges into a map. If Restore returns
	// an error, the server stops.
	Restore(snapshot []byte) error
}
