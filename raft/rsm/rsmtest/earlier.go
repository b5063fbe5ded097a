package rsmtest

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"sync"

	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
)

// Earlier has the latest requests of some clients, which a suite can send again: a network may
// keep a copy of a message and deliver it later.
type Earlier struct {
	world *sim.World
	most  int

	mu      sync.Mutex
	latest  []labrpc.Message
	replies map[string]reflect.Type // by method
}

// earlier is the end of the name under which copies are sent.
const earlier = " earlier"

// NewEarlier records what a client sends from now on.
func NewEarlier(w *sim.World, client string) *Earlier {
	return EarlierOf(w, 3, func(m *labrpc.Message) bool { return m.From == client })
}

// EarlierOf records the requests from now on for which wanted returns true, which must then do so
// for their replies. It keeps this number of them.
func EarlierOf(w *sim.World, most int, wanted func(*labrpc.Message) bool) *Earlier {
	r := &Earlier{world: w, most: most, replies: map[string]reflect.Type{}}
	w.Net().Hook(func(m *labrpc.Message) (v labrpc.Verdict) {
		if strings.HasSuffix(m.From, earlier) || !wanted(m) {
			return v
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		if m.Reply {
			r.replies[m.Method] = reflect.TypeOf(m.Body).Elem()
			return v
		}
		same := func(old labrpc.Message) bool { return reflect.DeepEqual(old.Body, m.Body) }
		if !slices.ContainsFunc(r.latest, same) {
			r.latest = append(r.latest, *m)
			r.latest = r.latest[max(0, len(r.latest)-r.most):]
		}
		return v
	})
	return r
}

// Repeat sends copies of the requests to all of these servers, and ignores the answers. The
// counter "old requests" has their number.
func (r *Earlier) Repeat(servers []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.steer()
	for _, server := range servers {
		for _, m := range r.latest {
			r.send(m, server)
		}
	}
}

// RepeatShuffled is [Earlier.Repeat] in a random order. Each request goes to the servers that to
// returns for the one that it was sent to.
func (r *Earlier) RepeatShuffled(random *rand.Rand, to func(server string) []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.steer()
	for _, i := range random.Perm(len(r.latest)) {
		for _, server := range to(r.latest[i].To) {
			r.send(r.latest[i], server)
		}
	}
}

func (r *Earlier) steer() {
	if len(r.latest) > 0 {
		r.world.Annotate("", "old requests arrive again")
	}
}

func (r *Earlier) send(m labrpc.Message, server string) {
	if reply := r.replies[m.Method]; reply != nil {
		r.world.Dial(m.From+earlier, server).Go(m.Method, m.Body,
			reflect.New(reply).Interface(), func(error) {})
		r.world.Count(CountOldRequests)
	}
}
