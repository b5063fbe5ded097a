package playgrounds

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/play"
)

// clientNames are the two clients through which the user sends requests to a service.
var clientNames = []string{"client/0", "client/1"}

// clientOps are the controls that make a client send a request.
var clientOps = []string{"get", "put", "append", "fill", "read", "write"}

// A clientPool sends the user's requests to a replicated service, and lists them with their
// results. Each client has at most one request in progress.
type clientPool struct {
	player  play.Player             // executes a request under the checks of the test suite
	valueOf func(result any) string // extracts the value from the result of a read
	history []*request              // all requests, oldest first
	latest  map[string]*request     // the latest request of each client
	isBusy  map[string]bool         // whether each client is waiting for a result
}

// A request is one row in the table of requests.
type request struct {
	client      string
	description string
	isRead      bool
	result      play.Cell // shows "waiting" until the request returns
}

// newClientPool returns a pool that is subscribed to the events of world.
func newClientPool(world *play.Playground, player play.Player,
	valueOf func(result any) string) *clientPool {
	pool := &clientPool{
		player:  player,
		valueOf: valueOf,
		latest:  map[string]*request{},
		isBusy:  map[string]bool{},
	}
	world.OnEvent(pool.recordEvent)
	return pool
}

// plainValue is the valueOf function for services whose reads return nothing but the value.
func plainValue(result any) string { return fmt.Sprint(result) }

// A clientOperation is the input of a client's operation, in any of the suites.
type clientOperation interface {
	ReadOnly() bool
	DescribeCall() string
}

// recordEvent updates the history when a client invokes an operation or receives its result.
func (p *clientPool) recordEvent(event sim.Event) {
	switch event.Kind {
	case trace.KindInvoke:
		operation := event.State.(clientOperation)
		req := &request{
			client:      event.Node,
			description: operation.DescribeCall(),
			isRead:      operation.ReadOnly(),
			result:      play.Cell{Text: play.NewText("play.requests.waits")},
		}
		p.history = append(p.history, req)
		p.latest[event.Node] = req

	case trace.KindReturn:
		req := p.latest[event.Node]
		if req.isRead {
			req.result = play.Cell{Literal: strconv.Quote(p.valueOf(event.State))}
		} else {
			req.result = play.Cell{Text: play.NewText("play.requests.done")}
		}
	}
}

// send makes a client send a request, and waits for the result.
func (p *clientPool) send(actor *sim.Actor, client, op string, args map[string]any) {
	if p.isBusy[client] {
		return // another action at the same instant is already using this client
	}
	p.isBusy[client] = true
	encodedArgs, _ := json.Marshal(args) // marshaling strings and integers cannot fail
	p.player(actor, sim.Operation{Op: op, Node: client, Arg: encodedArgs})
	p.isBusy[client] = false
}

// perform sends the request that a user's action describes.
func (p *clientPool) perform(actor *sim.Actor, action play.Action) {
	p.send(actor, action.Node, action.Op, action.Args)
}

// validate rejects a request unless its node is an idle client. It accepts all other actions.
func (p *clientPool) validate(action play.Action) *play.Text {
	if !slices.Contains(clientOps, action.Op) {
		return nil
	}
	if !slices.Contains(clientNames, action.Node) {
		return play.NewText("play.requests.no-client", "node", action.Node)
	}
	if p.isBusy[action.Node] {
		return play.NewText("play.requests.busy", "node", action.Node)
	}
	return nil
}

// describeNode marks a client that is waiting for a result.
func (p *clientPool) describeNode(node *play.Node) {
	if p.isBusy[node.ID] {
		node.RoleKey = "play.requests.waits"
		node.Tone = play.ToneBusy
	}
}

// panel returns a table of the latest requests, newest first.
func (p *clientPool) panel() play.Panel {
	const maxRows = 8
	panel := play.NewTable("play.requests", "client", "request", "answer")
	recent := p.history[max(0, len(p.history)-maxRows):]
	for _, req := range slices.Backward(recent) {
		row := append(play.LiteralCells(req.client, req.description), req.result)
		panel.Rows = append(panel.Rows, row)
	}
	return panel
}
