package ctrltest

import (
	"slices"
	"sync"

	"6.824/labrpc/labtest/sim"
)

// requestArg is the argument of a request, as it is saved in a case.
type requestArg struct {
	Groups []int `json:"groups,omitempty"` // the groups that join, leave, or get the shard
	Shard  int   `json:"shard,omitempty"`
	Num    int   `json:"num,omitempty"` // the number of the configuration that is queried
}

// recorded is a clerk whose requests and answers are recorded and checked.
type recorded struct {
	clerk  Clerk[Config]
	c      *Controller
	name   string
	number int
}

// invoke records that a request begins, and returns a function to call with the answer.
func (r *recorded) invoke(kind string, a requestArg) (answered func(any)) {
	r.c.Asks(kind, r.name, a)()
	if r.c.history == nil || (kind == "query" && a.Num != -1) {
		// the model has the latest configuration only
		timed := r.c.TimeOperation(sim.OperationsAnswered, r.c.Now())
		return func(any) {
			timed()
			r.c.ExitIfOver()
		}
	}
	q := request{Kind: kind}
	if kind == "join" || kind == "leave" {
		q.Groups = a.Groups
	}
	return r.c.history.Invoke(r.number, q)
}

func (r *recorded) Join(servers map[int][]string) {
	var gids []int
	for gid := range servers {
		gids = append(gids, gid)
	}
	slices.Sort(gids)
	done := r.invoke("join", requestArg{Groups: gids})
	finished := r.c.progress.join(servers)
	answered := r.c.joins.begin(r.name, servers)
	by := r.c.calls.Begin(r.name)
	r.clerk.Join(servers)
	done(nil)
	answered(by())
	finished()
}

func (r *recorded) Leave(gids []int) {
	done := r.invoke("leave", requestArg{Groups: slices.Clone(gids)})
	finished := r.c.progress.leave(gids)
	r.c.joins.forget(gids)
	r.clerk.Leave(gids)
	done(nil)
	finished()
}

func (r *recorded) Move(shard, gid int) {
	done := r.invoke("move", requestArg{Shard: shard, Groups: []int{gid}})
	r.clerk.Move(shard, gid)
	done(nil)
}

func (r *recorded) Query(num int) Config {
	done := r.invoke("query", requestArg{Num: num})
	known := r.c.progress.known()
	by := r.c.calls.Begin(r.name)
	config := r.clerk.Query(num)
	done(latest{config.Num, setOf(config.GIDs())})
	r.logConfig(config)
	answer := by()
	r.c.lastAnswer.Store(&answer)
	r.c.complete(config)
	r.fresh(num, config, known, answer)
	r.c.audit(config)
	return config
}

// Members are the groups that have joined in a replay. When some requests of a recorded run are
// left out, others become invalid, and the course does not say what invalid requests do.
type Members struct {
	mu   sync.Mutex
	gids map[int]bool
}

// Valid returns those of gids that a join, leave or move may name, and records which groups are
// members after that request. For any other kind of request it returns gids.
func (m *Members) Valid(kind string, gids []int) []int {
	if !slices.Contains([]string{"join", "leave", "move"}, kind) {
		return gids
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.gids == nil {
		m.gids = map[int]bool{}
	}
	there := kind != "join"
	valid := slices.DeleteFunc(slices.Clone(gids),
		func(gid int) bool { return m.gids[gid] != there })
	for _, gid := range valid {
		m.gids[gid] = kind != "leave"
	}
	return valid
}

// player returns the function that replays the requests of a recorded run: see [sim.Player].
func (c *Controller) player() func(*sim.Actor, sim.Operation) {
	const usage = `join or leave, with {"groups":[1,…]}, move, with {"shard":…,"groups":[1]}, ` +
		`or query, with {"num":-1}`
	var members Members
	play := func(_ *sim.Actor, ck Clerk[Config], op string, a requestArg) (valid bool) {
		if len(a.Groups) > 0 && !c.suite.Has(Refuses) {
			a.Groups = members.Valid(op, a.Groups)
			if len(a.Groups) == 0 {
				return true
			}
		}
		switch op {
		case "join":
			ck.Join(groups(a.Groups...))
		case "leave":
			ck.Leave(a.Groups)
		case "move":
			if len(a.Groups) > 0 {
				ck.Move(a.Shard, a.Groups[0])
			}
		case "query":
			ck.Query(a.Num)
		default:
			return false
		}
		return true
	}
	return sim.PlayClients(c.World, usage, c.Clerk, play)
}
