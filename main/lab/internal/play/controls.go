package play

import (
	"fmt"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// selfRecordingOps are the controls for which the simulator already records an event. For all
// other controls, the engine records that the user invoked them.
var selfRecordingOps = []string{
	"crash", "restart", "pause", "resume", "isolate", "rejoin", "cut", "partition", "heal",
}

// startAction starts a validated action, which has the given index in the run's script. The world
// must be paused. Actions on messages take effect at once, and others when the world resumes.
func (p *Playground) startAction(index int, action Action) {
	if !slices.Contains(selfRecordingOps, action.Op) {
		text := action.toOperation().String()
		p.Record(sim.Event{Kind: trace.KindAsked, Node: action.Node, Text: text})
	}

	switch action.Op {
	case "drop":
		p.interceptMessage(action.Message, labrpc.Verdict{Drop: true})
	case "duplicate":
		p.interceptMessage(action.Message, labrpc.Verdict{Duplicates: 1})
	case "delay":
		delay := time.Duration(action.Int("ms")) * time.Millisecond
		p.interceptMessage(action.Message, labrpc.Verdict{Delay: delay})
	default:
		actorName := fmt.Sprintf("client/%06d", index)
		p.Go(actorName, func(actor *sim.Actor) { p.perform(actor, action) })
	}
}

// perform executes an action on a node or on the whole world. It passes any action that is not
// built in to the lab.
func (p *Playground) perform(actor *sim.Actor, action Action) {
	machine := p.Machine(action.Node)
	switch action.Op {
	case "crash":
		machine.Crash(disk.Lose)
	case "restart":
		machine.Start()
	case "pause":
		machine.Pause()
	case "resume":
		machine.Resume()
	case "timeout":
		p.fireTimer(actor, machine)
	case "isolate":
		p.isolate(action.Node)
	case "cut":
		p.cutLink(action.Node, action.Text("to"))
	case "partition":
		p.partition(action.Nodes("side"))
	case "rejoin":
		p.cuts.heal(func(c cut) bool { return c.targets(action.Node) })
	case "heal":
		p.cuts.heal(func(cut) bool { return true })
	default:
		p.lab.Perform(actor, action)
	}
}

// fireTimer makes a machine time out by advancing the machine's own clock. The lab may choose the
// amount. By default, the clock advances to the deadline of the pending timer.
func (p *Playground) fireTimer(actor *sim.Actor, machine *sim.Machine) {
	var jump time.Duration
	if p.lab.TimeoutJump != nil {
		jump = p.lab.TimeoutJump(machine.Name())
	}
	if timer := p.pendingTimer(machine); jump == 0 && timer != nil {
		clockRate := machine.Process().Pace()
		jump = time.Duration(float64(timer.DueAt-p.Now()) * clockRate)
	}

	// Each event loop of the machine has its own timer, called an alarm. Yield after advancing
	// each alarm, so that the loops run one at a time.
	for _, alarm := range p.simControl.Alarms(machine.Process()) {
		alarm.Leap(jump)
		actor.Yield()
	}
}

// pendingTimer returns the machine's first pending timer. It returns nil if there is none, or if
// the machine is down.
func (p *Playground) pendingTimer(machine *sim.Machine) *Timer {
	for _, alarm := range p.simControl.Alarms(machine.Process()) {
		if setAt, due, isSet := alarm.Set(); isSet && machine.Up() {
			return &Timer{SetAt: p.simControl.Time(setAt), DueAt: p.simControl.Time(due)}
		}
	}
	return nil
}

// interceptMessage drops, delays or duplicates the message with the given ID, if it is in flight.
func (p *Playground) interceptMessage(id string, verdict labrpc.Verdict) {
	for _, message := range p.Net().InFlight() {
		if messageID(message) == id {
			p.Net().Intercept(message, verdict)
			return
		}
	}
}

// messageID returns the ID by which actions refer to a message. It consists of the direction, the
// call's number, the caller and the server, as in "request 12 raft/0 raft/1". The ID of a
// duplicate has a suffix such as " copy 1".
func messageID(message labrpc.Event) string {
	direction := "request"
	if message.Reply {
		direction = "reply"
	}
	id := fmt.Sprintf("%s %d %s %s", direction, message.N, message.From, message.To)
	if message.Copy > 0 {
		id += fmt.Sprint(" copy ", message.Copy)
	}
	return id
}
