package tcp

import (
	"fmt"
	"sync"
)

// An endID identifies an end that calls this node. Its caller is part of it, so that nobody can
// use up the lanes of another.
type endID struct {
	caller Caller
	id     string
}

// A servedEnd is what the lanes of one end share at the server.
type servedEnd struct {
	lanes   int
	backlog backlog
}

// A roster has the connected ends of all peers, or of all clients, and bounds them.
type roster struct {
	config   *Config
	maxFiles int // bounds the connections of all ends together

	mu    sync.Mutex
	ends  map[endID]*servedEnd
	files int
}

func newRoster(config *Config, maxFiles int) *roster {
	return &roster{config: config, maxFiles: maxFiles, ends: map[endID]*servedEnd{}}
}

// join counts a lane of an end and returns the end's backlog, unless a bound forbids that.
func (r *roster) join(id endID) (*backlog, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	end := r.ends[id]
	switch {
	case r.files >= r.maxFiles:
		return nil, fmt.Errorf("%w: more than %d connections, half of the limit on open files",
			ErrRefused, r.maxFiles)
	case end == nil && len(r.ends) >= r.config.MaxConnections:
		return nil, fmt.Errorf("%w: more than %d callers (MaxConnections)", ErrRefused,
			r.config.MaxConnections)
	case end == nil:
		end = &servedEnd{backlog: backlog{limit: 2 * int64(r.config.MaxQueue)}}
		r.ends[id] = end
	case end.lanes >= maxLanes:
		return nil, fmt.Errorf("%w: more than %d connections of one caller", ErrRefused, maxLanes)
	}
	end.lanes++
	r.files++
	return &end.backlog, nil
}

// leave undoes join.
func (r *roster) leave(id endID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	end := r.ends[id]
	end.lanes--
	r.files--
	if end.lanes == 0 {
		delete(r.ends, id)
	}
}
