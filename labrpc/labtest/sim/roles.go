package sim

import (
	"slices"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/checks"
)

// This file finds the victims of aimed faults.

// A finder returns candidates for a role. Each candidate is a set of machines, often just one. If
// the finder has to wait, it uses the given actor.
type finder func(*Actor) (candidates [][]string)

// A leaderFinder returns the machine that leads a group of servers, if any does.
type leaderFinder func(*Actor) (machine string, found bool)

// AddRole registers a candidate for a role at which faults can be aimed. find returns the machines
// that such a fault hits together, or nil if nobody has the role now. Call AddRole once for each
// candidate, such as each worker. If find has to wait, it must use the given actor. For users to
// name the role, the suite must also list it in labtest.Suite.Targets.
func (w *World) AddRole(role string, find func(*Actor) (machines []string)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.aiming.roles[role] = append(w.aiming.roles[role],
		func(a *Actor) [][]string { return [][]string{find(a)} })
}

// AddLeaderFinder registers a function that returns the current leader of one group of servers.
// That defines the roles [fault.RoleLeader] and [fault.RoleFollower], and the event
// [fault.EventElection]. If find has to wait, it must use the given actor. The suite must also set
// labtest.Suite.HasLeaders.
func (w *World) AddLeaderFinder(find func(*Actor) (machine string, found bool)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.aiming.leaderFinders = append(w.aiming.leaderFinders, find)
}

// findersOf returns the finders for a role, or nil if whom is no role.
func (w *World) findersOf(whom string) []finder {
	w.mu.Lock()
	finders := slices.Clone(w.aiming.roles[whom])
	leaderFinders := slices.Clone(w.aiming.leaderFinders)
	w.mu.Unlock()
	if finders != nil {
		return finders
	}

	switch whom {
	case fault.RoleAny:
		return []finder{func(*Actor) [][]string { return eachAlone(w.serverNames()) }}
	case fault.RoleClient:
		return []finder{func(*Actor) [][]string { return eachAlone(w.busyClients()) }}
	case fault.RoleMinority:
		return []finder{w.partsOfGroups(func(size int) int { return (size - 1) / 2 })}
	case fault.RoleMajority:
		return []finder{w.partsOfGroups(func(size int) int { return size/2 + 1 })}
	case fault.RoleLeader, fault.RoleFollower:
		for _, find := range leaderFinders {
			finders = append(finders, func(a *Actor) [][]string {
				leader, found := find(a)
				if !found {
					return nil
				}
				if whom == fault.RoleFollower {
					return eachAlone(w.groupFrom(leader)[1:])
				}
				return [][]string{{leader}}
			})
		}
	}
	return finders
}

// eachAlone makes each machine a candidate.
func eachAlone(machines []string) [][]string { return slices.Collect(slices.Chunk(machines, 1)) }

// partsOfGroups returns a finder whose candidates are neighbors within a group. sizeOf says how
// many servers of a group belong to a candidate.
func (w *World) partsOfGroups(sizeOf func(groupSize int) int) finder {
	return func(*Actor) (candidates [][]string) {
		for _, first := range w.serverNames() {
			if group := w.groupFrom(first); len(group) > 1 {
				candidates = append(candidates, group[:sizeOf(len(group))])
			}
		}
		return candidates
	}
}

// serverNames returns the names of the machines that are no clients.
func (w *World) serverNames() []string {
	return slices.DeleteFunc(stage{w}.Nodes(), fault.IsClient)
}

// groupFrom returns first, followed by the other machines whose names differ from it only in their
// final digits.
func (w *World) groupFrom(first string) []string {
	stem := func(name string) string { return strings.TrimRight(name, "0123456789") }
	group := slices.DeleteFunc(w.serverNames(),
		func(name string) bool { return stem(name) != stem(first) })
	i := slices.Index(group, first)
	if i < 0 {
		return []string{first}
	}
	return slices.Concat(group[i:], group[:i])
}

// findVictims returns the victims of one strike of a, for each of its roles and names, or nil
// unless each has some. The first must be among concerned, if that is not empty.
func (w *World) findVictims(actor *Actor, a *aim, concerned []string) (sides [][]string) {
	for i, whom := range a.Whoms() {
		var found []string
		taken := slices.Concat(sides...)
		if i == 0 && len(concerned) > 0 {
			found = w.concernedVictims(actor, a, whom, concerned)
		} else {
			found = w.drawVictims(actor, a, whom, taken)
		}
		found = slices.DeleteFunc(found, func(name string) bool {
			return slices.Contains(taken, name)
		})
		if len(found) == 0 {
			return nil
		}
		sides = append(sides, found)
	}
	return sides
}

// drawVictims returns a random candidate for whom that is not taken yet, or nil if there is none.
// It asks no more finders than it must.
func (w *World) drawVictims(actor *Actor, a *aim, whom string, taken []string) []string {
	finders := w.findersOf(whom)
	if finders == nil {
		return w.namedVictims(a, whom)
	}
	isTaken := func(candidate []string) bool { return slices.Contains(taken, candidate[0]) }
	for _, i := range a.random.Perm(len(finders)) {
		candidates := slices.DeleteFunc(w.candidates(actor, a, finders[i]), isTaken)
		switch len(candidates) {
		case 0:
		case 1:
			return candidates[0]
		default:
			return candidates[a.random.IntN(len(candidates))]
		}
	}
	return nil
}

// concernedVictims returns the candidate for whom with the earliest machine of concerned, or nil.
func (w *World) concernedVictims(actor *Actor, a *aim, whom string, concerned []string) []string {
	finders := w.findersOf(whom)
	var candidates [][]string
	if finders == nil {
		candidates = append(candidates, w.namedVictims(a, whom))
	}
	for _, find := range finders {
		candidates = append(candidates, w.candidates(actor, a, find)...)
	}
	for _, machine := range concerned {
		for _, candidate := range candidates {
			if slices.Contains(candidate, machine) {
				return candidate
			}
		}
	}
	return nil
}

// candidates returns the candidates of a finder that a may hit, and that are not down already.
func (w *World) candidates(actor *Actor, a *aim, find finder) (candidates [][]string) {
	if a.On == "" {
		w.noteObstacle(a.setting, checks.MissedRole)
	}
	isUp := func(name string) bool { return w.Machine(name) == nil || w.Machine(name).Up() }
	for _, machines := range find(actor) {
		machines = w.withoutSpared(a, machines)
		if slices.ContainsFunc(machines, isUp) {
			candidates = append(candidates, machines)
		}
	}
	return candidates
}

// namedVictims returns the machines or clients of a name that a may hit, or nil if there are none.
// The name * stands for the servers alone.
func (w *World) namedVictims(a *aim, whom string) []string {
	named := slices.DeleteFunc(w.everybody(), func(name string) bool {
		return !fault.Matches(whom, name) || fault.IsClient(name) != fault.IsClient(whom)
	})
	if len(named) == 0 {
		w.noteObstacle(a.setting, checks.MissedName)
	}
	return w.withoutSpared(a, named)
}

// withoutSpared returns those of the machines that exist and that a may hit, or nil.
func (w *World) withoutSpared(a *aim, machines []string) (allowed []string) {
	for _, name := range machines {
		exists := w.Machine(name) != nil || fault.IsClient(name)
		if exists && a.mayHit(name) {
			allowed = append(allowed, name)
		}
	}
	if allowed == nil && len(machines) > 0 {
		w.noteObstacle(a.setting, checks.MissedSpared)
	}
	return allowed
}

// watchRequests begins to note which clients make requests, and which RPCs there are.
func (w *World) watchRequests() {
	w.mu.Lock()
	isFirst := w.aiming.methods == nil
	if isFirst {
		w.aiming.methods, w.aiming.lastRequest = map[string]bool{}, map[string]time.Duration{}
	}
	w.mu.Unlock()
	if !isFirst {
		return
	}
	w.OnMessage(func(e *labrpc.Event) {
		if e.Kind != labrpc.Sent {
			return
		}
		w.mu.Lock()
		defer w.mu.Unlock()
		w.aiming.methods[e.Method] = true
		if fault.IsClient(e.From) {
			w.aiming.lastRequest[e.From] = w.Now()
		}
	})
}

// signalRequests makes each arrival of a request an event, if its RPC has the given name.
func (w *World) signalRequests(method string) {
	selector := fault.Fault{Method: method}
	w.OnMessage(func(e *labrpc.Event) {
		if e.Kind == labrpc.Delivered && selector.SelectsMethod(e.Method) && w.Awaits(method) {
			w.Signal(method, e.To, e.From)
		}
	})
}

// busyClients returns the clients that have sent a request lately. Many others have finished.
func (w *World) busyClients() (names []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for name, at := range w.aiming.lastRequest {
		if w.Now()-at <= rolePollInterval {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// everybody returns the names of all machines, and of the clients that have dialed one.
func (w *World) everybody() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	names := slices.Clone(w.cluster.order)
	for _, name := range w.cluster.links.senders() {
		if fault.IsClient(name) && w.cluster.machines[name] == nil {
			names = append(names, name)
		}
	}
	return names
}

// electionWatcher names the actor that signals elections.
const electionWatcher = "the watcher of elections"

// signalElections signals an election whenever a group has a leader that is another process than
// its last one. isNews says whether the present leaders count too. It returns when the run ends.
func (w *World) signalElections(isNews bool) {
	const pollInterval = 5 * time.Millisecond
	actor := &Actor{World: w, name: electionWatcher}
	latest := map[int]*Process{} // by the index of the finder
	for ; ; isNews = true {
		w.mu.Lock()
		finders := slices.Clone(w.aiming.leaderFinders)
		w.mu.Unlock()
		for i, find := range finders {
			leader, found := find(actor)
			if !found || w.Machine(leader).Process() == latest[i] {
				continue
			}
			latest[i] = w.Machine(leader).Process()
			if isNews {
				w.Signal(fault.EventElection, w.groupFrom(leader)...)
			}
		}
		actor.Sleep(pollInterval)
	}
}
