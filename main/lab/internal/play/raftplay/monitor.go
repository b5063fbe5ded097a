package raftplay

import (
	"reflect"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/play"
	"6.824/raft"
	"6.824/raft/rafttest"
)

// A monitor displays the state of a student's Raft servers, which do not report their own state.
//
// The monitor reads each server's fields by reflection. In addition, the test suite guesses each
// server's state from its messages. The monitor intercepts these guesses, and uses them only for
// values that it cannot find in a field.
type monitor struct {
	world    *play.Playground
	reader   stateReader
	names    rafttest.Servers
	servers  map[string]*server // keyed by name
	liveness liveness

	unreadableData []string // describes messages or disk state the suite could not decode
	hasSeenLeader  bool
	hasSeenPersist bool // whether any server has written to its disk
}

// A server is what the monitor knows about one Raft server.
type server struct {
	process        *sim.Process  // the latest incarnation, or nil before the first Make returns
	instance       reflect.Value // the Raft object that Make returned to that process
	guessedState   State         // the state that the suite inferred from messages
	displayedState State         // the state that was last sent to the page

	// The liveness checks use these fields.
	probedProcess  *sim.Process  // the process with an unfinished call of GetState, or nil
	probeStart     time.Duration // start of that call, or the last time the process was paused
	callsSincePoll int           // number of RPCs that the server has sent since the last poll
}

func (s *server) isAlive() bool { return s.process != nil && s.process.Alive() }

// newMonitor returns a monitor that is subscribed to the events of world.
func newMonitor(world *play.Playground, roles Roles) *monitor {
	names := serverNames(world.Setup)
	m := &monitor{
		world:   world,
		reader:  stateReader{numServers: len(names), roles: roles},
		names:   names,
		servers: map[string]*server{},
	}
	initial := State{VotedFor: noServer}
	for _, name := range names {
		m.servers[name] = &server{guessedState: initial, displayedState: initial}
	}

	world.Intercept(m.interceptGuess)
	world.OnAnyEvent(m.handleEvent)
	world.OnSent(m.countCall)
	return m
}

// register records the Raft object that a process just created.
func (m *monitor) register(process *sim.Process, rf any) {
	if process == nil || !process.Alive() {
		return
	}
	server := m.servers[process.Name()]
	server.process = process
	server.instance = reflect.ValueOf(rf)
	server.guessedState.Role = raft.Follower
}

// interceptGuess reports whether the event carries the suite's guess of a server's state. If so,
// it stores the guess and publishes the server's state in place of the event.
func (m *monitor) interceptGuess(event sim.Event) bool {
	transition, ok := event.State.(raft.Transition)
	server := m.servers[event.Node]
	if !ok || server == nil {
		return false
	}
	server.guessedState = server.guessedState.apply(transition)
	m.publishState(event.Node)
	return true
}

// handleEvent publishes a server's state after any event that may have changed it, and collects
// the observations needed for warnings. It is called at the end of a simulation step. All server
// goroutines are blocked at that point, so their fields can be read safely.
func (m *monitor) handleEvent(event sim.Event) {
	switch event.Kind {
	case trace.KindReplace: // a file was replaced on disk
		m.hasSeenPersist = true
	case trace.KindReturned: // the caller of an RPC has received the reply
		m.publishState(event.Node)
	case trace.KindReplied: // an RPC handler has finished
		m.liveness.recordCallError(event)
		m.publishState(event.To)
	case trace.Shown: // a display-only note from the suite or the simulator
		if data, ok := strings.CutPrefix(event.Text, contract.Unread); ok {
			m.unreadableData = append(m.unreadableData, data)
		} else if event.Text == trace.Fields { // the server's fields changed
			m.publishState(event.Node)
		} else {
			m.liveness.recordBusyLoop(event)
		}
	}
}

// currentState returns the state of a server, or its last displayed state if it is down.
func (m *monitor) currentState(s *server) State {
	if !s.isAlive() {
		return s.displayedState
	}
	return m.reader.read(s.instance, s.guessedState)
}

// publishState sends a display-only event to the page if the named server's state has changed.
func (m *monitor) publishState(name string) {
	server := m.servers[name]
	if server == nil || !server.isAlive() {
		return
	}
	m.reader.calibrate(server.instance)
	state := m.currentState(server)
	if state.Role == raft.Leader {
		m.hasSeenLeader = true
	}

	transition, changed := state.diff(server.displayedState, slices.Index(m.names, name))
	server.displayedState = state
	if !changed {
		return
	}
	source := "read from its fields"
	if len(state.Guessed) > 0 {
		source = trace.Guessed + "messages: " + strings.Join(state.Guessed, ", ")
	}
	m.world.Show(name, source, transition)
}

// describeNode fills in a server's role, captions and Raft variables for the page.
func (m *monitor) describeNode(node *play.Node) {
	server := m.servers[node.ID]
	if server == nil {
		return
	}
	state := m.currentState(server)
	state.Log = append([]int{}, state.Log...) // encoded as [] rather than null
	node.Details = state
	describeServer(node, state.status(slices.Index(m.names, node.ID)), state.Guessed)
	if server.isStuck(m.world.Now()) {
		node.RoleKey = "play.raft.stuck"
	}
}
