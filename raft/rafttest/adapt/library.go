package adapt

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/loop"
	"6.824/raft"
)

var commands = codecFor[any]()

// Encode returns a command as bytes, which are never empty.
func Encode(command any) ([]byte, error) { return commands.Append(nil, &command) }

// Decode returns the command that [Encode] was given.
func Decode(b []byte) (command any, err error) {
	err = commands.Decode(b, &command)
	return command, err
}

// Numbers numbers the commands in a log from 1, as the course does. The log of a library also has
// entries of its own, such as the no-op of a new leader, and its indices count them, too. The zero
// value belongs to an empty log. It is not safe for concurrent use.
type Numbers struct {
	before  int      // the number of commands in the snapshot
	indices []uint64 // the log indices of the commands after the snapshot
}

// Append notes that the log ends with an entry at index now.
func (n *Numbers) Append(index uint64, isCommand bool) {
	n.Truncate(index)
	if isCommand {
		n.indices = append(n.indices, index)
	}
}

// Truncate notes that the log ends before index.
func (n *Numbers) Truncate(index uint64) {
	i, _ := slices.BinarySearch(n.indices, index)
	n.indices = n.indices[:i]
}

// UpTo returns the number of commands up to index, which is the number of the last of them.
func (n *Numbers) UpTo(index uint64) int {
	i, _ := slices.BinarySearch(n.indices, index+1)
	return n.before + i
}

// Index returns the log index of a command that is in the log.
func (n *Numbers) Index(number int) (index uint64, ok bool) {
	i := number - n.before - 1
	if i < 0 || i >= len(n.indices) {
		return 0, false
	}
	return n.indices[i], true
}

// Compact notes that a snapshot with this number of commands replaces the log up to index.
func (n *Numbers) Compact(index uint64, commands int) {
	i, _ := slices.BinarySearch(n.indices, index+1)
	n.before = commands
	n.indices = slices.Clone(n.indices[i:])
}

// Deliver returns a function that sends messages to the service, in order, and never waits for it.
func Deliver(p *sim.Process, applyCh chan<- raft.ApplyMsg) (post func(raft.ApplyMsg)) {
	queue := loop.New[raft.ApplyMsg](loop.Real) // the service waits while the machine is paused
	go queue.Run(func(_ time.Duration, batch []raft.ApplyMsg) (time.Duration, bool) {
		for _, m := range batch {
			select {
			case applyCh <- m:
			case <-p.Done():
				return loop.Never, false
			}
		}
		return loop.Never, true
	})
	go func() {
		<-p.Done()
		queue.Close()
	}()
	return func(m raft.ApplyMsg) { queue.Post(m) }
}
