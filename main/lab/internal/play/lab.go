// Package play is the engine of the playgrounds. It runs a lab in a simulated world that stands
// still between two commands, and tells what has happened. See main/docs/dev/playground.md.
//
// What the user does is a list of timed actions, which is a case. The history depends only on
// these actions, not on when the world was paused or on what the user has inspected. To rewind is
// to run the case again.
package play

import (
	"fmt"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/play/catalog"
)

// Start sets up a lab's machines and checks. It runs as the world's scenario.
type Start func(*Playground) Lab

// Lab is what the engine needs of a running lab. All but Do may be nil.
//
// Except for Do and Tell, the functions are called while the world stands still, as often as the
// user looks. They must not block, record, draw random numbers or change anything.
type Lab struct {
	// Do performs one of the lab's own controls. The arguments fit its fields.
	Do func(*sim.Actor, Action)
	// Refuse says why an action is impossible now, or returns nil. To find out which controls
	// apply, it is also called without arguments.
	Refuse func(Action) *Text
	// Node describes a node further.
	Node func(*Node)
	// Clients lists those to draw besides the machines. By default, all who have dialled.
	Clients func() []string
	Panels  func() []Panel
	Query   func(Action) []Panel // answers a control that is a query
	Extra   func() any           // JSON for a panel of the lab's own in the page
	// Unchecked says what the checks don't cover, so that nobody takes their silence for more.
	Unchecked func() []*Text
	// Warnings says what looks wrong now, although no check has failed.
	Warnings func() []*Text
	// Won reports whether the goal of the setup is reached. It is asked after each event of the
	// history, so it may change only in a step that has one. Once true, it stays so.
	Won func() bool
	// Tell is the suite's storyteller.
	Tell func(sim.Event) string
	// Leap says how far a timeout moves a node's clock. By default, and if it returns 0, that is
	// to the deadline of the node's first loop.
	Leap func(node string) time.Duration
}

// Playground is the world of a playground.
type Playground struct {
	*sim.World
	Setup *catalog.Setup
	Delay time.Duration // of a message, unless that is the lab's usual one

	lab      Lab
	live     sim.Live
	cuts     cuts
	recorder *recorder
}

// OnAll is like [sim.World.OnEvent], but see also gets the events that are only for display, which
// are no part of the history.
func (g *Playground) OnAll(see func(sim.Event)) { g.recorder.sinks = append(g.recorder.sinks, see) }

// OnSent gives see each message that is sent, also if it is lost. From is the caller, also in a
// reply.
func (g *Playground) OnSent(see func(*labrpc.Event)) {
	g.recorder.readers = append(g.recorder.readers, see)
}

// Intercept gives take the events that are only for display. If it returns true, nobody else gets
// the event.
func (g *Playground) Intercept(take func(sim.Event) bool) { g.recorder.intercept = take }

// Show adds an event that is only for display. Only the functions of [Playground.OnAll] and
// [Playground.Intercept] may call it.
func (g *Playground) Show(node, text string, state any) {
	g.recorder.add(&sim.Event{Seq: max(0, g.recorder.seen-1), At: g.Now(), Kind: trace.Shown,
		Node: node, Text: text, State: state}, nil)
}

// Cut reports whether the link between two nodes carries nothing in this direction.
func (g *Playground) Cut(from, to string) bool { return g.live.Cut(from, to) }

// Text is a text of package words, with the values of its placeholders.
type Text struct {
	Key  string            `json:"key,omitempty"`
	Args map[string]string `json:"args,omitempty"`
}

// Say returns a text. args are a name, its value, and so on.
func Say(key string, args ...any) *Text {
	t := &Text{Key: key}
	for i := 0; i+1 < len(args); i += 2 {
		if t.Args == nil {
			t.Args = map[string]string{}
		}
		t.Args[fmt.Sprint(args[i])] = fmt.Sprint(args[i+1])
	}
	return t
}

// Error returns the text in English.
func (t *Text) Error() string { return t.In("") }

// In returns the text in a language.
func (t *Text) In(lang words.Language) string {
	var args []any
	for name, value := range t.Args {
		args = append(args, name, value)
	}
	return catalog.Texts().Say(lang, t.Key, args...)
}

// Panel is a table, a chart, or both.
type Panel struct {
	Title   *Text    `json:"title,omitempty"`
	Note    *Text    `json:"note,omitempty"`
	Columns []*Text  `json:"columns,omitempty"`
	Rows    [][]Cell `json:"rows,omitempty"`
	Chart   *Chart   `json:"chart,omitempty"`
}

// Cell has a literal, or a text to translate.
type Cell struct {
	Literal string `json:"text,omitempty"`
	*Text
	Tone string `json:"tone,omitempty"` // "good" or "bad"
}

// Chart has lines over two axes.
type Chart struct {
	X      *Text    `json:"x"`
	Y      *Text    `json:"y"`
	Series []Series `json:"series"`
}

// Series is a line of a chart.
type Series struct {
	Name   *Text        `json:"name"`
	Points [][2]float64 `json:"points"`
}
