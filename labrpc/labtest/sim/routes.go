package sim

import (
	"6.824/labrpc"
)

// routes tracks which machine each address leads to. Normally that is the machine of the same
// name, but a [fault.KindMisroute] fault redirects the address to another machine. World.mu guards
// the fields.
type routes struct {
	// resolve returns the machine that a sender reaches at an address. It is nil until a fault
	// changes a route.
	resolve func(from, address string) string
	ends    []dialledEnd // all RPC endpoints created so far
}

// A dialledEnd is an RPC endpoint, with its owner (link.from) and the address dialed (link.to).
type dialledEnd struct {
	link
	end *labrpc.ClientEnd
}

// SetRoutes redirects all existing and future endpoints to the machines that resolve returns.
func (s stage) SetRoutes(resolve func(from, address string) string) {
	w := s.w
	w.mu.Lock()
	w.cluster.routes.resolve = resolve
	ends := w.cluster.routes.ends
	w.mu.Unlock()
	for _, d := range ends {
		w.redirect(d, resolve)
	}
}

// registerEnd records a new endpoint, and applies the current routes to it.
func (w *World) registerEnd(d dialledEnd) {
	w.mu.Lock()
	w.cluster.routes.ends = append(w.cluster.routes.ends, d)
	resolve := w.cluster.routes.resolve
	w.mu.Unlock()
	if resolve != nil {
		w.redirect(d, resolve)
	}
}

// redirect connects an endpoint to the machine that resolve returns for its address.
func (w *World) redirect(d dialledEnd, resolve func(from, address string) string) {
	to := resolve(d.from, d.to)
	w.registerLink(d.from, to)
	w.net.Redirect(d.end, to)
}
