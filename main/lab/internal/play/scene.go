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

// A Scene is a snapshot of the simulated world, for the web page to draw.
type Scene struct {
	Nodes    []Node    `json:"nodes"`
	Messages []Message `json:"messages"`

	// BlockedLinks lists the links that a fault blocks, as pairs of sender and receiver.
	BlockedLinks [][2]string `json:"cuts"`

	// Panels holds the lab's tables and charts. They are sent to the page in [Reply.Panels].
	Panels []Panel `json:"-"`

	// DrawingData is lab-specific data for the lab's own drawing code.
	DrawingData any `json:"extra,omitempty"`

	// UncheckedProperties lists the correctness properties that the playground does not check. If
	// there are any, the page must not present a passing run as fully correct.
	UncheckedProperties []*Text `json:"unchecked,omitempty"`

	// Warnings lists suspicious conditions that are not failed checks.
	Warnings []*Text `json:"warnings,omitempty"`
}

// maxSceneMessages limits the messages in a scene, since a user's code may send thousands at once.
const maxSceneMessages = 500

// A NodeState says whether a node is running.
type NodeState string

// The states of a node.
const (
	NodeUp     NodeState = "up"
	NodeDown   NodeState = "down"
	NodePaused NodeState = "paused"
)

// A Tone selects the color in which the page highlights a node or a table cell.
type Tone string

// The available tones. The empty Tone means no highlighting.
const (
	ToneLeader Tone = "lead"
	ToneBusy   Tone = "busy"
	ToneGood   Tone = "good"
	ToneBad    Tone = "bad"
)

// A Node describes a machine or a client.
type Node struct {
	ID       string    `json:"id"`    // for example "raft/0"
	Group    string    `json:"group"` // by default, the ID up to its last slash
	IsClient bool      `json:"client"`
	State    NodeState `json:"state"`
	RoleKey  string    `json:"role,omitempty"`  // key of a localized text, like "play.raft.leader"
	Tone     Tone      `json:"tone,omitempty"`  // ToneLeader, ToneBusy, ToneBad or ""
	Captions []*Text   `json:"lines,omitempty"` // short status lines shown with the node
	Timer    *Timer    `json:"timer,omitempty"`
	Controls []string  `json:"can"`             // available actions, such as "crash"
	Details  any       `json:"facts,omitempty"` // the Raft variables, only for a student's Raft
}

// A Timer is a pending timeout. Its times are virtual.
type Timer struct {
	SetAt time.Duration `json:"from"`
	DueAt time.Duration `json:"due"`
}

// A Message describes a message that has been sent but not yet delivered.
type Message struct {
	ID         string          `json:"id"`
	SendSeq    int             `json:"seq"`  // sequence number of the send event
	From       string          `json:"from"` // the sender; for a reply, the server
	To         string          `json:"to"`
	Method     string          `json:"method"`
	IsReply    bool            `json:"reply"`
	CopyNumber int             `json:"copy"` // 0 for the original, 1+ for duplicates
	SentAt     time.Duration   `json:"sent"`
	DueAt      time.Duration   `json:"due"`  // expected time of arrival
	IsHeld     bool            `json:"held"` // delivery is suspended, and DueAt is now
	Body       json.RawMessage `json:"says,omitempty"`
	Controls   []string        `json:"can"` // available actions, such as "drop"
}

// captureScene returns a snapshot of the world, which must be paused. controls lists all
// operations offered to the user. Each node and message gets those that currently apply to it.
func (p *Playground) captureScene(controls []catalog.Control) *Scene {
	// The validator also provides the lists of all nodes and of the messages in flight.
	validator := p.newValidator()
	scene := &Scene{Messages: []Message{}, BlockedLinks: [][2]string{}} // JSON arrays, never null

	for _, name := range validator.nodes {
		node := p.describeNode(name)
		node.Controls = validator.allowedOps(controls, catalog.Node, Action{Node: name})
		scene.Nodes = append(scene.Nodes, node)
		for _, peer := range validator.nodes {
			if peer != name && p.IsCut(name, peer) {
				scene.BlockedLinks = append(scene.BlockedLinks, [2]string{name, peer})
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
		return cmp.Compare(a.SendSeq, b.SendSeq)
	})

	if p.lab.Panels != nil {
		scene.Panels = p.lab.Panels()
	}
	if p.lab.DrawingData != nil {
		scene.DrawingData = p.lab.DrawingData()
	}
	if p.lab.UncheckedProperties != nil {
		scene.UncheckedProperties = p.lab.UncheckedProperties()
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
		add(p.simControl.Names()...) // the endpoints of all connections
	}
	for _, message := range inFlight {
		add(message.From, message.To)
	}
	return names
}

// describeNode returns the description of a node, except for the controls that apply to it.
func (p *Playground) describeNode(name string) Node {
	node := Node{ID: name, Group: name, IsClient: fault.IsClient(name), State: NodeUp}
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
		ID:         messageID(*event),
		SendSeq:    sent.seq,
		From:       event.From,
		To:         event.To,
		Method:     event.Method,
		IsReply:    event.Reply,
		CopyNumber: event.Copy,
		SentAt:     sent.sentAt,
		DueAt:      p.Now(),
		IsHeld:     event.Kind == labrpc.Held,
		Body:       messageBody(event),
	}
	if event.Reply { // in labrpc, From is the caller even for a reply
		message.From, message.To = message.To, message.From
	}
	if !message.IsHeld {
		message.DueAt = p.simControl.Time(event.Due)
	}
	return message
}
