package machinecheck

import (
	"maps"
	"math/rand/v2"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/loop"
)

// A Request is an operation of a client, as the replicas log it.
type Request struct {
	ID   uint64 // see Referee.requests
	Read bool
	Call string // for traces and pages
}

// ReadOnly implements linear.ReadOnly.
func (r Request) ReadOnly() bool { return r.Read }

func (r Request) String() string { return r.Call }

// A Reply answers a [Request].
type Reply struct {
	Writes  int    // the number of writes in the state after the operation
	Encoded []byte `json:"-"`
	Result  string // for traces and pages
}

func (r Reply) String() string { return r.Result }

// A Referee compares the replicas of a machine, and their replies, with a model: an instance that
// gets the same writes, and neither crashes nor restores a snapshot. The first replica to apply a
// write shows the referee its place in the log. So no search for an order is needed.
type Referee struct {
	subject *Subject
	palette Palette
	report  func(*Mistake)

	mu       loop.Mutex // also held during a machine's methods, which may sleep
	rand     *rand.Rand
	failed   bool
	requests map[uint64]Operation // by Request.ID
	log      []loggedWrite
	model    *Instance           // has applied the whole log
	probes   []Operation         // the latest reads of clients, by which states are compared
	replicas map[string]*Replica // the latest incarnation of each server
}

type loggedWrite struct {
	id     uint64
	answer Value // the model's
}

// mostProbes bounds the reads by which two states are compared.
const mostProbes = 24

// NewReferee returns a referee that reports the first mistake of a run.
func NewReferee(s *Subject, r *rand.Rand, report func(*Mistake)) *Referee {
	return &Referee{
		subject: s, palette: DrawPalette(r), report: report, rand: r, model: s.New(),
		requests: map[uint64]Operation{}, replicas: map[string]*Replica{},
	}
}

// NewRequest draws a request. If that fails, it reports the mistake and returns false.
func (ref *Referee) NewRequest(r *rand.Rand) (request Request, ok bool) {
	ref.mu.Lock()
	defer ref.mu.Unlock()
	op, mistake := ref.draw(r)
	if mistake != nil {
		ref.fail(mistake, len(ref.log))
		return Request{}, false
	}
	id := r.Uint64()
	ref.requests[id] = op
	if op.Read {
		ref.probes = append(ref.probes, op)
		ref.probes = ref.probes[max(len(ref.probes)-mostProbes, 0):]
	}
	return Request{ID: id, Read: op.Read, Call: op.String()}, true
}

// draw draws an operation. Snapshots need writes, and the palette or the author's function may
// give few of them. So every third time, it insists on a write, from all random numbers.
func (ref *Referee) draw(r *rand.Rand) (op Operation, mistake *Mistake) {
	palette, tries := ref.palette, 1
	if r.IntN(3) == 0 {
		palette, tries = nil, 100
	}
	for range tries {
		op, mistake = ref.subject.drawFrom(r.Uint64(), palette)
		if !op.Read {
			break
		}
	}
	return op, mistake
}

// CheckReply checks that a client has got the model's answer for the state that the reply names.
func (ref *Referee) CheckReply(client string, request Request, reply Reply) {
	ref.mu.Lock()
	defer ref.mu.Unlock()
	if ref.failed {
		return
	}
	op := ref.requests[request.ID]
	got := Value{ref.subject.results, reply.Encoded}
	switch {
	case !op.Read && ref.placeOf(request.ID) != reply.Writes-1:
		ref.fail(newMistake(ReplicasAgree, "%s has got a reply that does not belong to %s.",
			client, request.Call), 0)
	case op.Read:
		want := ref.do(ref.modelAfter(reply.Writes), op, reply.Writes)
		ref.compare(client, op, got, want, reply.Writes)
	default:
		ref.compare(client, op, got, ref.log[reply.Writes-1].answer, reply.Writes-1)
	}
}

// Behind returns the servers that have not applied all writes.
func (ref *Referee) Behind() (names []string) {
	ref.mu.Lock()
	defer ref.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(ref.replicas)) {
		if ref.replicas[name].writes < len(ref.log) {
			names = append(names, name)
		}
	}
	return names
}

// CompareReplicas compares the state of each replica with the model's.
func (ref *Referee) CompareReplicas() {
	ref.mu.Lock()
	defer ref.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(ref.replicas)) {
		ref.replicas[name].compareState()
	}
}

// The methods below need ref.mu. Their parameter writes is the number of writes in the state that
// they are about.

// placeOf returns the index of a request in the log, or -1.
func (ref *Referee) placeOf(id uint64) int {
	return slices.IndexFunc(ref.log, func(w loggedWrite) bool { return w.id == id })
}

// history returns the first writes of the log.
func (ref *Referee) history(writes int) (ops []Operation) {
	for _, w := range ref.log[:writes] {
		ops = append(ops, ref.requests[w.id])
	}
	return ops
}

// modelAfter returns a machine, for reads only, that has applied the first writes of the log.
func (ref *Referee) modelAfter(writes int) *Instance {
	if writes == len(ref.log) {
		return ref.model
	}
	model := ref.subject.New()
	for i, op := range ref.history(writes) {
		if _, mistake := model.execute(op); mistake != nil {
			ref.fail(mistake, i, op)
		}
	}
	return model
}

// do executes an operation, unless the run has failed.
func (ref *Referee) do(in *Instance, op Operation, writes int) Value {
	if ref.failed {
		return Value{}
	}
	answer, mistake := in.Do(op)
	if mistake != nil {
		ref.fail(mistake, writes, op)
	}
	return answer.Value
}

// compare fails the run unless a replica or a client has the model's answer.
func (ref *Referee) compare(who string, op Operation, got, want Value, writes int) {
	if !got.Equal(want) {
		ref.fail(newMistake(ReplicasAgree, "After %d writes, the answer to %s is %s at %s, but "+
			"%s at a machine that has only applied them.", writes, op.String(), got.String(), who,
			want.String()), writes, op)
	}
}

// fail reports what was seen, unless the run has failed. If a rule explains it, that comes first.
func (ref *Referee) fail(seen *Mistake, writes int, probes ...Operation) {
	if ref.failed {
		return
	}
	ref.failed = true
	cause := ref.subject.Explain(ref.rand, ref.history(writes), probes)
	switch {
	case cause == nil && seen.Check.Name == ReplicasAgree.Name && len(probes) > 0:
		// The mistake is about an answer.
		seen.What = contract.Say("%s\nWithout a cluster and at one instant, the same writes "+
			"show no mistake. A method may depend on the clock, or Read may change the state. "+
			"TestAlone looks for both.", seen.What)
		ref.report(seen)
	case cause == nil:
		ref.report(seen)
	case cause.What.String() == seen.What.String():
		ref.report(cause)
	default:
		both := *cause
		both.What = contract.Join("\n", cause.What, seen.What)
		ref.report(&both)
	}
}
