package machinecheck

import (
	"encoding/binary"
	"errors"
	"time"
)

// A Replica is the state machine of one server. It passes each call to an instance of the subject,
// and shows the outcome to the referee. Its snapshots begin with its number of writes.
type Replica struct {
	ref         *Referee
	name        string
	instance    *Instance
	writes      int
	onOverwrite func()
}

// NewReplica returns the machine for a server that starts. It calls onOverwrite whenever a
// snapshot replaces a state that has writes.
func (ref *Referee) NewReplica(name string, onOverwrite func()) *Replica {
	ref.mu.Lock()
	defer ref.mu.Unlock()
	r := &Replica{ref: ref, name: name, instance: ref.subject.New(), onOverwrite: onOverwrite}
	ref.replicas[name] = r
	return r
}

// compareEvery is the number of writes between two comparisons of a replica's state.
const compareEvery = 32

// Apply implements rsm.Machine.
func (r *Replica) Apply(request Request) Reply {
	ref := r.ref
	ref.mu.Lock()
	defer ref.mu.Unlock()
	op := ref.requests[request.ID]
	if r.writes == len(ref.log) {
		ref.log = append(ref.log, loggedWrite{request.ID, ref.do(ref.model, op, r.writes)})
	}
	if ref.placeOf(request.ID) != r.writes {
		ref.fail(newMistake(ReplicasAgree, "%s applies %s twice, or out of order.", r.name,
			request.Call), r.writes)
	}
	answer := ref.do(r.instance, op, r.writes)
	ref.compare(r.name, op, answer, ref.log[r.writes].answer, r.writes)
	r.writes++
	if r.writes%compareEvery == 0 {
		r.compareState()
	}
	return r.reply(answer)
}

// Read implements service.Machine.
func (r *Replica) Read(request Request) Reply {
	r.ref.mu.Lock()
	defer r.ref.mu.Unlock()
	return r.reply(r.ref.do(r.instance, r.ref.requests[request.ID], r.writes))
}

func (r *Replica) reply(answer Value) Reply {
	return Reply{Writes: r.writes, Encoded: answer.Encoded(), Result: answer.String()}
}

// encodingTime lies between Capture and the encoding, so that the replica goes on meanwhile.
const encodingTime = 30*time.Millisecond + 7

var errReported = errors.New("the referee has reported a mistake")

// Capture implements rsm.Machine.
func (r *Replica) Capture() func() ([]byte, error) {
	r.ref.mu.Lock()
	defer r.ref.mu.Unlock()
	writes := r.writes
	encode := r.instance.Capture()
	return func() ([]byte, error) {
		time.Sleep(encodingTime)
		// A wrong machine shares memory with its encoder. Without the lock, that would be a data
		// race, which on a map ends the whole process before the mistake is reported.
		r.ref.mu.Lock()
		defer r.ref.mu.Unlock()
		state, mistake := encode()
		if mistake != nil {
			r.ref.fail(mistake, writes)
			return nil, errReported
		}
		return append(binary.AppendUvarint(nil, uint64(writes)), state...), nil
	}
}

// MayDrop implements rsm.Dropper. No snapshot outlives the test.
func (r *Replica) MayDrop() []string { return []string{"*"} }

// Restore implements rsm.Machine.
func (r *Replica) Restore(snapshot []byte) error {
	r.ref.mu.Lock()
	defer r.ref.mu.Unlock()
	if r.writes > 0 {
		r.onOverwrite()
	}
	writes, size := binary.Uvarint(snapshot)
	r.writes = int(writes)
	if mistake := r.instance.Restore(snapshot[size:]); mistake != nil {
		r.ref.fail(mistake, r.writes)
		return errReported
	}
	r.compareState()
	return nil
}

// compareState gives the same reads to the replica and to the model. The referee's lock is held.
func (r *Replica) compareState() {
	model := r.ref.modelAfter(r.writes)
	for _, read := range r.ref.probes {
		got := r.ref.do(r.instance, read, r.writes)
		want := r.ref.do(model, read, r.writes)
		r.ref.compare(r.name, read, got, want, r.writes)
	}
}
