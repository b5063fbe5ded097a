package peers

import (
	"encoding/binary"
	"sync/atomic"
)

// mostClients is the largest number of clients in a run.
const mostClients = 1024

// waiting notifies clients when their commands are applied. A command starts with the number of
// its client, who has one command at a time. So a notice needs no lock and no allocation.
type waiting struct {
	done      [mostClients]chan struct{}
	abandoned atomic.Bool
}

func newWaiting() *waiting {
	w := &waiting{}
	for i := range w.done {
		w.done[i] = make(chan struct{}, 1)
	}
	return w
}

// newCommand returns a command of a client.
func newCommand(client int) []byte {
	command := make([]byte, commandSize)
	binary.LittleEndian.PutUint16(command, uint16(client))
	return command
}

// await returns when a command has been applied.
func (w *waiting) await(command []byte) { <-w.done[binary.LittleEndian.Uint16(command)] }

// applied notifies the client of a command. It ignores the empty entries of a new leader.
func (w *waiting) applied(command []byte) {
	if len(command) == commandSize {
		w.notify(int(binary.LittleEndian.Uint16(command)))
	}
}

func (w *waiting) notify(client int) {
	select {
	case w.done[client] <- struct{}{}:
	default: // it has been released already
	}
}

// abandon releases all clients, because their commands may never be applied.
func (w *waiting) abandon() {
	w.abandoned.Store(true)
	for client := range w.done {
		w.notify(client)
	}
}
