package play

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
	"6.824/main/lab/internal/play/catalog"
)

// A Scene is a snapshot of the simulated world, for the page to draw.
type Scene struct {
	Nodes    []Node      `json:"nodes"`
	Messages []Message   `json:"messages"`
	Cuts     [][2]string `json:"cuts"` // the blocked links, as pairs of sender and receiver

	// These fields hold the results of the [Lab] callbacks with the same names.
	Panels    []Panel `json:"-"`
	Extra     any     `json:"extra,omitempty"`
	Unchecked []*Text `json:"unchecked,omitempty"` // if set, the page must not claim success
	Warnings  []*Text `json:"warnings,omitempty"`
}

// maxSceneMessages limits the messages in a scene, since a user's code may send thousands at once.
const maxSceneMessages = 500

// The values of [Node.State].
const (
	NodeUp     = "up"
	NodeDown   = "down"
	NodePaused = "paused"
)

// A tone selects the color in which the page highlights a node or a table cell.
const (
	ToneLeader = "lead"
	ToneBusy   = "busy"
	ToneGood   = "good"
	ToneBad    = "bad"
)

// A Node describes a machine or a client.
type Node struct {
	ID       string   `json:"id"`    // for example "raft/0"
	Group    string   `json:"group"` // by default, the ID up to its last slash
	Client   bool     `json:"client"`
	State    string   `json:"state"`
	Role     string   `json:"role,omitempty"`  // text key, such as "play.raft.leader"
	Tone     string   `json:"tone,omitempty"`  // ToneLeader, ToneBusy, ToneBad or ""
	Lines    []*Text  `json:"lines,omitempty"` // captions to show with the node
	Timer    *Timer   `json:"timer,omitempty"`
	Controls []string `json:"can"`             // the controls that currently apply
	Details  any      `json:"facts,omitempty"` // a raftplay.State, for the user's own Raft
}

// A Timer is a pending timeout that was set at the time From and fires at the time Due.
type Timer struct {
	From time.Duration `json:"from"`
	Due  time.Duration `json:"due"`
}

// A Message describes a message that has been sent but not yet delivered.
type Message struct {
	ID       string          `json:"id"`
	Seq      int             `json:"seq"`  // sequence number of the send event
	From     string          `json:"from"` // the sender, which is the server for a reply
	To       string          `json:"to"`
	Method   string          `json:"method"`
	Reply    bool            `json:"reply"`
	Copy     int             `json:"copy"` // greater than 0 for a duplicate
	Sent     time.Duration   `json:"sent"`
	Due      time.Duration   `json:"due"`  // expected time of arrival
	Held     bool            `json:"held"` // whether delivery is being held back
	Body     json.RawMessage `json:"says,omitempty"`
	Controls []string        `json:"can"` // the controls that currently apply
}

// captureScene describes the world, which must be paused.
func (p *Playground) captureScene(controls []catalog.Control) *Scene {
	validator := p.newValidator()
	scene := &Scene{Messages: []Message{}, Cuts: [][2]string{}} // JSON arrays, never null

	for _, name := range validator.nodes {
		node := p.describeNode(name)
		node.Controls = validator.allowedOps(controls, catalog.Node, Action{Node: name})
		scene.Nodes = append(scene.Nodes, node)
		for _, peer := range validator.nodes {
			if peer != name && p.IsCut(name, peer) {
				scene.Cuts = append(scene.Cuts, [2]string{name, peer})
			}
		}
	}

	for i := range min(len(validator.messages), maxSceneMessages) {
		message := p.describeMessage(&validator.messages[i])
		message.Controls = validator.allowedOps(controls, catalog.Message,
			Action{Message: message.ID})
		scene.Messages = append(scene.Messages, message)
	}
	slices.SortStableFunc(scene.Messages, func(a, b Message) int {
		return cmp.Compare(a.Seq, b.Seq)
	})

	if p.lab.Panels != nil {
		scene.Panels = p.lab.Panels()
	}
	if p.lab.Extra != nil {
		scene.Extra = p.lab.Extra()
	}
	if p.lab.Unchecked != nil {
		scene.Unchecked = p.lab.Unchecked()
	}
	if p.lab.Warnings != nil {
		scene.Warnings = p.lab.Warnings()
	}
	return scene
}

// nodeNames returns the names of the nodes in the scene, without duplicates: first the machines,
// then the clients, and then any other endpoints of the given messages.
func (p *Playground) nodeNames(inFlight []labrpc.Event) []string {
	var names []string
	add := func(more ...string) {
		for _, name := range more {
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}

	for _, machine := range p.Machines() {
		add(machine.Name())
	}
	if p.lab.Clients != nil {
		add(p.lab.Clients()...)
	} else {
		add(p.live.Names()...)
	}
	for _, message := range inFlight {
		add(message.From, message.To)
	}
	return names
}

// describeNode returns the description of a node, except for the controls that apply to it.
func (p *Playground) describeNode(name string) Node {
	node := Node{ID: name, Group: name, Client: fault.IsClient(name), State: NodeUp}
	if i := strings.LastIndexByte(name, '/'); i > 0 {
		node.Group = name[:i]
	}
	if machine := p.Machine(name); machine != nil {
		node.Timer = p.pendingTimer(machine)
		if !machine.Up() {
			node.State = NodeDown
		} else if machine.Paused() {
			node.State = NodePaused
		}
	}
	if p.lab.DescribeNode != nil {
		p.lab.DescribeNode(&node)
	}
	return node
}

// describeMessage returns the description of a message, except for the controls that apply to it.
func (p *Playground) describeMessage(event *labrpc.Event) Message {
	sent := p.recorder.findSent(event)
	message := Message{
		ID:     messageID(*event),
		Seq:    sent.seq,
		From:   event.From,
		To:     event.To,
		Method: event.Method,
		Reply:  event.Reply,
		Copy:   event.Copy,
		Sent:   sent.sentAt,
		Due:    p.Now(),
		Held:   event.Kind == labrpc.Held,
		Body:   messageBody(event),
	}
	if event.Reply { // in labrpc, From is the caller even for a reply
		message.From, message.To = message.To, message.From
	}
	if !message.Held {
		message.Due = p.live.Time(event.Due)
	}
	return message
}
