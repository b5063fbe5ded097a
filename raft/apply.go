package raft

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"

	"6.824/labgob"
	"6.824/raft/consensus"
)

// An applier delivers committed entries and snapshots to the service. It has its own goroutine and
// queue, so that a slow service never blocks consensus. A snapshot replaces the entries that it
// covers, so the queue is no longer than the log, and a service that is far behind catches up
// quickly.
type applier struct {
	rf   *Raft
	ch   chan ApplyMsg
	wake chan struct{} // buffered; signals a change of the queue

	lastSent      atomic.Int64 // the last index that was sent, or is being sent
	snapshotIndex atomic.Int64 // of the last queued snapshot; earlier entries are skipped

	mu     sync.Mutex
	queue  []consensus.Apply
	closed bool
	idle   bool // everything is delivered, and run waits for more
}

func newApplier(rf *Raft, ch chan ApplyMsg) *applier {
	return &applier{rf: rf, ch: ch, wake: make(chan struct{}, 1)}
}

// add queues entries and snapshots for delivery.
func (a *applier) add(list []consensus.Apply) {
	if len(list) == 0 {
		return
	}
	a.mu.Lock()
	if a.idle && len(list) == 1 {
		if sent := a.trySend(list[0]); sent {
			a.mu.Unlock()
			return
		}
	}
	a.queue = slices.Grow(a.queue, len(list))
	for _, ap := range list {
		if ap.Snapshot != nil {
			clear(a.queue)
			a.queue = a.queue[:0]
			a.snapshotIndex.Store(int64(ap.Index))
		}
		a.queue = append(a.queue, ap)
	}
	a.idle = false
	a.mu.Unlock()
	a.wakeUp()
}

// trySend delivers a small command at once if the service is waiting to receive, which saves
// waking the applier's goroutine. The caller holds a.mu, and that goroutine is idle.
func (a *applier) trySend(ap consensus.Apply) (sent bool) {
	const small = 4096 // bytes: decoding it does not hold up the loop
	if ap.Snapshot != nil || len(ap.Data) > small {
		return false
	}
	msg, err := applyMsgOf(ap)
	if err != nil { // deliver will meet the same error, and stop the peer
		return false
	}
	before := a.lastSent.Swap(int64(ap.Index))
	select {
	case a.ch <- msg:
		return true
	default:
		a.lastSent.Store(before)
		return false
	}
}

func (a *applier) close() {
	a.mu.Lock()
	a.closed, a.idle, a.queue = true, false, nil
	a.mu.Unlock()
	a.wakeUp()
}

func (a *applier) wakeUp() {
	select {
	case a.wake <- struct{}{}:
	default:
	}
}

// take empties the queue and returns its content. done is the previous result, whose memory the
// new queue reuses. ok is false if the applier is closed.
func (a *applier) take(done []consensus.Apply) (list []consensus.Apply, ok bool) {
	clear(done)
	a.mu.Lock()
	defer a.mu.Unlock()
	list, a.queue = a.queue, done[:0]
	a.idle = len(list) == 0 && !a.closed
	return list, !a.closed
}

// sent returns the last index that the service may have received, including the one that is being
// sent.
func (a *applier) sent() int { return int(a.lastSent.Load()) }

// run delivers messages until the peer stops.
func (a *applier) run() {
	var list []consensus.Apply
	for {
		var ok bool
		list, ok = a.take(list)
		if !ok {
			return
		}
		for _, ap := range list {
			if int64(ap.Index) < a.snapshotIndex.Load() {
				continue
			}
			if a.rf.stopping() {
				return
			}
			if delivered := a.deliver(ap); !delivered {
				return
			}
		}
		if len(list) == 0 {
			<-a.wake
		}
	}
}

// deliver sends one message, and waits until the service receives it. It returns false if the peer
// stops.
func (a *applier) deliver(ap consensus.Apply) bool {
	msg, err := applyMsgOf(ap)
	if err != nil { // skipping the entry would make replicas diverge
		a.rf.fail(fmt.Errorf("raft: entry %d of term %d: %w", ap.Index, ap.Term, err))
		return false
	}
	if a.rf.spooler == nil { // the node keeps the snapshot, so the service gets a copy
		msg.Snapshot = bytes.Clone(msg.Snapshot)
	}
	a.lastSent.Store(int64(ap.Index))
	select { // the service is often waiting already, and this select is cheaper than the next
	case a.ch <- msg:
		return true
	default:
	}
	select {
	// Both cases may be ready, but after a stop the choice has no further effect.
	case a.ch <- msg:
		return true
	case <-a.rf.dead:
		return false
	}
}

// applyMsgOf decodes a committed entry or a snapshot for the service.
func applyMsgOf(ap consensus.Apply) (ApplyMsg, error) {
	if ap.Snapshot != nil {
		return ApplyMsg{
			SnapshotValid: true, Snapshot: ap.Snapshot, SnapshotTerm: ap.Term,
			SnapshotIndex: ap.Index,
		}, nil
	}
	msg := ApplyMsg{CommandValid: true, CommandIndex: ap.Index}
	if ap.NoOp {
		return msg, nil
	}
	var err error
	msg.Command, err = decodeCommand(ap.Data)
	return msg, err
}

// Raw is a command that is already encoded, and is stored in the log as it is. A Raw in an
// [ApplyMsg] aliases the log, and must not be modified.
type Raw []byte

// The first byte of a command in the log, unless labgob has encoded it without names.
const (
	rawTag   = 0xff // Raw
	bytesTag = 0xfe // []byte
	namedTag = 0x9c // labgob's own, for a struct with the names of its fields
)

// command wraps any other command for encoding, so that it may be nil.
type command struct{ C any }

// commandCodec encodes and decodes values of type command.
var commandCodec = func() *labgob.Codec {
	codec, err := labgob.CodecFor(reflect.TypeFor[command]())
	if err != nil {
		panic(err) // impossible: labgob can encode this type
	}
	return codec
}()

// scratch has buffers for commands of unknown size.
var scratch = sync.Pool{New: func() any { return new([]byte) }}

// encodeCommand returns the log's representation of a command.
func encodeCommand(c any) ([]byte, error) {
	encode := commandCodec.AppendNamed
	switch c := c.(type) {
	case nil, int, string: // types that can't change
		encode = commandCodec.Append
	case Raw:
		return append(append(make([]byte, 0, 1+len(c)), rawTag), c...), nil
	case []byte: // a common command that needs no encoding
		return append(append(make([]byte, 0, 1+len(c)), bytesTag), c...), nil
	}
	buf := scratch.Get().(*[]byte)
	defer scratch.Put(buf)
	b, err := encode((*buf)[:0], &command{c})
	if err != nil {
		return nil, err
	}
	*buf = b
	return bytes.Clone(b), nil // exactly as long as needed, since the log keeps it
}

func decodeCommand(b []byte) (any, error) {
	if len(b) > 0 {
		switch b[0] {
		case rawTag:
			return Raw(b[1:len(b):len(b)]), nil
		case bytesTag:
			return bytes.Clone(b[1:]), nil
		}
	}
	var c command
	err := commandCodec.Decode(b, &c)
	return c.C, err
}
