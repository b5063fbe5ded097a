// Package chain, for study, is what the table's blockchains have in common: clients' requests wait
// in a pool until a block takes them in, and are executed and answered once the block is final.
// This package is not a stable API.
package chain

import (
	"iter"
	"maps"
	"slices"

	"6.824/main/agreement/auth"
	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
)

// Relay passes a client's request on, since any replica may make the next block.
type Relay struct {
	From    step.ID
	Request service.Request
}

// Sender sends messages: a [step.Output] does.
type Sender interface {
	Send(to step.ID, body any)
	SendOthers(n int, self step.ID, body any)
}

// Ledger is a replica's pool of requests, and the registers as of the latest final block.
type Ledger struct {
	id        step.ID
	replicas  int
	keys      *auth.Keys
	registers *service.Registers
	pool      map[step.ID]service.Request // by client: the latest that is not final
}

// NewLedger returns the empty ledger of a replica.
func NewLedger(id step.ID, replicas int, keys *auth.Keys) *Ledger {
	return &Ledger{id, replicas, keys, service.NewRegisters(), map[step.ID]service.Request{}}
}

// Request takes a request from its client: it answers it if it has been executed, and passes it on
// otherwise.
func (l *Ledger) Request(q service.Request, out Sender) {
	if _, executed := l.registers.Answered(q.Client, q.N); executed {
		l.execute(q, out)
		return
	}
	if l.Add(q) {
		out.SendOthers(l.replicas, l.id, &Relay{From: l.id, Request: q})
	}
}

// Add puts a request into the pool. It reports false if that is no genuine request. A client has
// one at a time.
func (l *Ledger) Add(q service.Request) bool {
	if !l.Genuine(q) {
		return false
	}
	_, executed := l.registers.Answered(q.Client, q.N)
	if !executed && q.N > l.pool[q.Client].N {
		l.pool[q.Client] = q
	}
	return true
}

// Next returns the requests for a new block: those of the pool that are not in the blocks since
// the latest final one.
func (l *Ledger) Next(blocks iter.Seq[[]service.Request]) (next []service.Request) {
	if len(l.pool) == 0 {
		return nil
	}
	in := map[step.ID]uint64{}
	for requests := range blocks {
		for _, q := range requests {
			in[q.Client] = max(in[q.Client], q.N)
		}
	}
	for _, client := range slices.Sorted(maps.Keys(l.pool)) {
		if q := l.pool[client]; q.N > in[client] {
			next = append(next, q)
		}
	}
	return next
}

// Execute executes the requests of a block that has become final, and answers them.
func (l *Ledger) Execute(requests []service.Request, out Sender) {
	for _, q := range requests {
		l.execute(q, out)
		if l.pool[q.Client].N <= q.N {
			delete(l.pool, q.Client)
		}
	}
}

// execute executes a request, or finds its answer if it was executed before. There is none if the
// client has since asked for something else.
func (l *Ledger) execute(q service.Request, out Sender) {
	if value, ok := l.registers.Apply(q); ok {
		r := &service.Reply{N: q.N, Value: value, Leader: l.id}
		r.Vouch(l.keys, q.Client)
		out.Send(q.Client, r)
	}
}
