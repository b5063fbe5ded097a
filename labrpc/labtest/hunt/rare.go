package hunt

import (
	"math/rand/v2"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// CountRareStrikes names the counter of the faults that were injected at a rare message.
const CountRareStrikes = "struck at a rare message"

// Rare injects faults, called strikes, around rare kinds of messages. Most messages are
// heartbeats, so a fault at a random time seldom coincides with a granted vote or the last step of
// a shard migration. Rare strikes a rare kind almost as often as a common one.
//
// It needs no knowledge of the protocol. A message's kind consists of its method, its flags and
// error codes, and which of its lists are empty. The kind of a reply also includes the kinds of
// the request and of the server's previous reply.
//
// A strike either affects the message, by delaying or dropping it, or affects the machine that
// sends or receives the message. That machine crashes, possibly during a disk write, or is
// isolated from its replica group. Strikes do not overlap. They are ordinary faults, so the run's
// fault schedule reproduces them.
type Rare struct {
	// Groups lists the machines that may be struck, by replica group. Nil means that all machines
	// form one group.
	Groups [][]string
	// Wanted reports whether a message may trigger a strike. It must give the same result for a
	// request and its reply. Nil accepts all messages.
	Wanted func(*labrpc.Event) bool
}

// A rareHunt is the state of one call of [Rare.Hunt]. It needs no lock, because the simulator
// calls onMessage sequentially.
type rareHunt struct {
	Rare
	actor       *sim.Actor
	rand        *rand.Rand
	end         time.Duration  // virtual time at which the hunt ends
	nextStrike  time.Duration  // earliest virtual time for the next strike
	countByKind map[string]int // number of messages seen so far
	classifier  *classifier
}

// Hunt injects faults for the duration span, and returns when that time is over. actor represents
// the calling goroutine. All faults end within the span. It adds the number of strikes to the
// run's counter [CountRareStrikes].
func (r Rare) Hunt(actor *sim.Actor, span time.Duration) {
	if r.Groups == nil {
		r.Groups = [][]string{machineNames(actor.World)}
	}
	hunt := &rareHunt{
		Rare:        r,
		actor:       actor,
		rand:        actor.Rand("rare messages"),
		end:         actor.Now() + span,
		countByKind: map[string]int{},
		classifier:  newClassifier(),
	}
	actor.OnMessage(hunt.onMessage)
	actor.Sleep(span)
}

// onMessage counts each message that is sent, and decides whether to strike.
func (h *rareHunt) onMessage(e *labrpc.Event) {
	isSend := e.Kind == labrpc.Sent || e.Kind == labrpc.Replied
	hasArrivalTime := !e.Due.IsZero()
	if !isSend || !hasArrivalTime || h.actor.Now() >= h.end {
		return
	}
	if h.Wanted != nil && !h.Wanted(e) {
		return
	}

	kind := h.classifier.classify(e)
	h.countByKind[kind]++
	if h.actor.Now() < h.nextStrike {
		return
	}
	// The n-th message of a kind is struck with probability 1/(baseOdds*n). So the number of
	// strikes grows only logarithmically with the number of messages.
	const baseOdds = 4
	if h.rand.IntN(baseOdds*h.countByKind[kind]) == 0 {
		h.strike(e)
	}
}

// A strikeTarget describes the message and the machine at which a strike is aimed.
type strikeTarget struct {
	sender, receiver string
	afterArrival     time.Duration // time from now until just after the message arrives
	victim           string        // the sender or the receiver
	group            []string      // the victim's replica group; nil if neither end may be struck
}

// strike injects a fault around the message e, unless neither end of the message may be struck or
// the hunt is about to end.
func (h *rareHunt) strike(e *labrpc.Event) {
	const (
		minDuration       = 20 * time.Millisecond   // too short for the other machines to notice
		maxDuration       = 1500 * time.Millisecond // longer than an election takes
		maxCooldownMillis = 300
	)
	now := h.actor.Now()
	target := h.chooseTarget(e)
	duration := sim.LogUniform(h.rand, minDuration, maxDuration).Truncate(time.Millisecond)
	duration = min(duration, h.end-now-target.afterArrival)
	if target.group == nil || duration <= 0 {
		return
	}

	f := h.chooseFault(target)
	f.For = duration
	cooldown := time.Duration(h.rand.IntN(maxCooldownMillis)) * time.Millisecond
	h.nextStrike = now + target.afterArrival + duration + cooldown
	h.actor.Count(CountRareStrikes)
	h.actor.Inject(fault.Schedule{f})
}

// chooseTarget picks either the sender or the receiver of the message as the victim, at random. If
// the chosen machine is not in h.Groups, the other machine becomes the victim.
func (h *rareHunt) chooseTarget(e *labrpc.Event) strikeTarget {
	sender, receiver := e.From, e.To
	if e.Reply { // From is always the caller, even in a reply.
		sender, receiver = receiver, sender
	}
	victim, other := sender, receiver
	if h.rand.IntN(2) == 1 {
		victim, other = other, victim
	}
	if h.groupOf(victim) == nil {
		victim = other
	}
	return strikeTarget{
		sender:       sender,
		receiver:     receiver,
		afterArrival: time.Until(e.Due) + strikeDelay,
		victim:       victim,
		group:        h.groupOf(victim),
	}
}

// groupOf returns the element of h.Groups that contains machine, or nil.
func (h *rareHunt) groupOf(machine string) []string {
	for _, group := range h.Groups {
		if slices.Contains(group, machine) {
			return group
		}
	}
	return nil
}

// A strikeType is one of the things that a strike of [Rare] can do.
type strikeType int

const (
	holdMessage strikeType = iota
	dropMessage
	crashDuringWrite
	crashOnArrival
	cutIncoming // drop the group's messages to the victim, but not the reverse
	isolateVictim
)

// chooseFault returns a random fault, without a duration. The fault begins just after the message
// has left, or just after it has arrived.
func (h *rareHunt) chooseFault(t strikeTarget) fault.Fault {
	victim := []string{t.victim}
	peers := slices.DeleteFunc(slices.Clone(t.group), func(m string) bool { return m == t.victim })

	start := pick(h.rand, strikeDelay, t.afterArrival)
	mode := pick(h.rand, disk.Keep, disk.Lose, disk.Torn)
	// The crashes are listed twice, to double their probability.
	strike := pick(h.rand, holdMessage, dropMessage, crashDuringWrite, crashDuringWrite,
		crashOnArrival, crashOnArrival, cutIncoming, isolateVictim)
	needsPeers := strike == cutIncoming || strike == isolateVictim
	if needsPeers && len(peers) == 0 {
		strike = crashOnArrival
	}

	from, to := []string{t.sender}, []string{t.receiver}
	switch strike {
	case holdMessage:
		return fault.Fault{At: strikeDelay, Kind: fault.KindHold, From: from, To: to}
	case dropMessage:
		return fault.Fault{At: strikeDelay, Kind: fault.KindCut, From: from, To: to}
	case crashDuringWrite:
		nthWrite := pick(h.rand, 1, 2, 3)
		return fault.Fault{At: strikeDelay, Kind: fault.KindCrashAtWrite, Nodes: victim,
			Mode: mode, N: nthWrite}
	case crashOnArrival:
		return fault.Fault{At: t.afterArrival, Kind: fault.KindCrash, Nodes: victim, Mode: mode}
	case cutIncoming:
		return fault.Fault{At: start, Kind: fault.KindCut, From: peers, To: victim}
	default: // isolateVictim
		return fault.Fault{At: start, Kind: fault.KindPartition, Groups: [][]string{victim, peers}}
	}
}

// pick returns one of the options at random.
func pick[T any](r *rand.Rand, options ...T) T { return options[r.IntN(len(options))] }
