package sim

import (
	"6.824/labrpc"
)

// routes says which machine is reached at an address. Usually that is the machine of that name,
// but a fault of the kind misroute changes it. World.mu guards the fields.
type routes struct {
	reach func(from, address string) string // nil until a fault has changed a route
	ends  []dialledEnd
}

// dialledEnd is an end with the address that it was made for.
type dialledEnd struct {
	link
	end *labrpc.ClientEnd
}

// SetRoutes makes reach decide which machine each end leads to, for present and future ends.
func (s stage) SetRoutes(reach func(from, address string) string) {
	w := s.w
	w.mu.Lock()
	w.cluster.routes.reach = reach
	ends := w.cluster.routes.ends
	w.mu.Unlock()
	for _, d := range ends {
		w.route(d, reach)
	}
}

// addEnd makes a new end follow the routes.
func (w *World) addEnd(d dialledEnd) {
	w.mu.Lock()
	w.cluster.routes.ends = append(w.cluster.routes.ends, d)
	reach := w.cluster.routes.reach
	w.mu.Unlock()
	if reach != nil {
		w.route(d, reach)
	}
}

// route points an end at the machine that reach chooses for its address.
func (w *World) route(d dialledEnd, reach func(from, address string) string) {
	to := reach(d.from, d.to)
	w.registerLink(d.from, to)
	w.net.Redirect(d.end, to)
}
