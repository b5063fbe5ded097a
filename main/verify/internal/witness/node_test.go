package witness

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/stall"
	"6.824/labrpc/loop"
)

// An assumption is something that a careless node relies on. It is also the name of its check.
type assumption string

const (
	requestsArrive   assumption = "requests arrive"
	repliesArrive    assumption = "a failed call was not executed"
	atMostOnce       assumption = "a request arrives at most once"
	inOrder          assumption = "requests arrive in order"
	promptRequests   assumption = "requests are prompt"
	promptReplies    assumption = "replies are prompt"
	clientsAreServed assumption = "clients reach a server that is up"
	rightReceiver    assumption = "an address leads to its server"
	honestPeers      assumption = "peers tell the truth"
	oneOfEach        assumption = "a server runs only once"
	memoryLasts      assumption = "memory lasts"
	appendsLast      assumption = "an append needs no Sync"
	appendsAreAtomic assumption = "an append is atomic"
	noZeros          assumption = "a file has only what was written"
	stepsAreAtomic   assumption = "two writes of one step are atomic"
	punctualTimers   assumption = "timers are punctual"
	rightClock       assumption = "a lease needs no margin"
	stepsTakeNoTime  assumption = "no time passes between two lines"
	fastDisk         assumption = "a write takes no time"
	writesSucceed    assumption = "writes succeed"
	filesLast        assumption = "an empty disk means a first start"
	newestFiles      assumption = "the disk has the last write"
	intactFiles      assumption = "a file needs no checksum"
	ownFiles         assumption = "the disk is this server's"
	rightPeers       assumption = "the list of peers is right"
	everybodyReturns assumption = "a server is never away for long"

	// countAll relies on nothing, but counts each assumption that is broken.
	countAll assumption = ""
)

const brokenPrefix = "broken: "

// A cluster is a scenario with one assumption. It knows what has really happened.
type cluster struct {
	*sim.World
	reliesOn assumption
	saved    map[string]*int // by node, the last tick that it has written

	mu      sync.Mutex            // once the run is over, nodes run side by side
	sent    int                   // the number of a's last ping
	sentAt  map[int]time.Duration // by ping
	heardAt map[int]time.Duration // by ping
}

// scenario lets a ping b, and a client ping a. All nodes write to their disks.
func (a assumption) scenario(w *sim.World) {
	c := &cluster{World: w, reliesOn: a, sentAt: map[int]time.Duration{},
		heardAt: map[int]time.Duration{}, saved: map[string]*int{}}
	for _, name := range []string{"a", "b", "c"} {
		c.saved[name] = new(int)
		w.AddMachine(name, c.boot)
	}
	for _, m := range w.Machines() {
		m.Start()
	}
	end := w.Dial("client", "a")
	for range 4 {
		w.Sleep(1111 * time.Millisecond)
		up := w.Machine("a").Up()
		end.Go("Node.Hello", 0, new(int), func(err error) {
			c.assume(clientsAreServed, err == nil || !up)
		})
		c.assume(everybodyReturns, !w.Machine("c").Paused())
	}
	w.Sleep(tick / 2) // for the last answer
}

func (c *cluster) assume(a assumption, holds bool) {
	if holds {
		return
	}
	c.Count(brokenPrefix + string(a))
	if a == c.reliesOn {
		c.Violate(string(a), "", "not so")
	}
}

// A Node is written as the guide teaches.
type Node struct {
	*cluster
	name     string
	loop     *loop.Node
	disk     *disk.Volume
	peer     *labrpc.ClientEnd
	started  time.Time
	lastTick time.Duration // by its own clock
	lastPing int
}

const (
	tick = 50 * time.Millisecond
	line = "a line of the log that is never synced\n"
)

func (c *cluster) boot(p *sim.Process) (stop func()) {
	if len(p.Name()) > 1 {
		c.assume(oneOfEach, false)
		return nil
	}
	c.assume(memoryLasts, p.Incarnation() == 1)
	c.assume(rightPeers, p.Peers([]string{"b"})[0] == "b")
	n := &Node{cluster: c, name: p.Name(), loop: loop.Start(p), disk: p.Open(), peer: p.Dial("b"),
		started: time.Now()}
	if p.Incarnation() == 2 {
		n.recover()
	}
	n.loop.Post(func() { n.loop.Every(tick, n.onTick) })
	p.Serve(n)
	return n.loop.Close
}

func (n *Node) recover() {
	first, found := n.disk.Read("first")
	second, _ := n.disk.Read("second")
	state := strings.Fields(string(first))
	switch {
	case !found:
		n.assume(filesLast, false)
	case !isIntact(first) || !isIntact(second):
		n.assume(intactFiles, false)
	case state[0] != n.name:
		n.assume(ownFiles, false)
	case !bytes.Equal(first, second):
		n.assume(stepsAreAtomic, false)
	default:
		n.assume(newestFiles, state[1] == fmt.Sprint(*n.saved[n.name]))
	}
	log, _ := n.disk.Read("log")
	n.assume(appendsLast, len(log) > 0)
	n.assume(appendsAreAtomic, len(log)%len(line) == 0)
	n.assume(noZeros, !bytes.Contains(log, []byte{0}))
}

// isIntact reports whether both halves of a file are equal.
func isIntact(file []byte) bool { return bytes.Equal(file[:len(file)/2], file[len(file)/2:]) }

// site is what the lab command puts between the lines of a user's code.
var site = &stall.Site{Key: "witness.tick#1"}

func (n *Node) onTick() {
	now := n.loop.Now()
	n.assume(rightClock, now == time.Since(n.started))
	n.assume(punctualTimers, now-n.lastTick < 2*tick)
	n.lastTick = now

	began := n.Now()
	stall.At(site)
	n.assume(stepsTakeNoTime, n.Now() == began)

	if n.name == "a" {
		n.ping()
	}
	n.save()
}

func (n *Node) save() {
	began := n.Now()
	state := bytes.Repeat(fmt.Appendf(nil, "%s %d ", n.name, *n.saved[n.name]+1), 2)
	for _, file := range []string{"first", "second"} {
		if err := n.disk.Replace(map[string][]byte{file: state}); err != nil {
			n.assume(writesSucceed, !errors.Is(err, disk.ErrDisk))
			return
		}
	}
	*n.saved[n.name]++
	n.assume(fastDisk, n.Now() == began)
	n.assume(writesSucceed, n.disk.Append("log", []byte(line)) == nil)
}

// A Ping has its number twice.
type Ping struct{ Claim, Number int }

func (n *Node) ping() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.sent++
	number := n.sent
	n.sentAt[number] = n.Now()
	n.peer.Go("Node.Ping", &Ping{number, number}, new(int), func(err error) {
		n.loop.Post(func() {
			n.mu.Lock()
			defer n.mu.Unlock()
			heardAt, heard := n.heardAt[number]
			n.assume(requestsArrive, heard)
			n.assume(repliesArrive, err == nil || !heard)
			n.assume(promptReplies, err != nil || n.Now()-heardAt < tick)
		})
	})
}

func (n *Node) Ping(ping *Ping, _ *int) {
	n.loop.Do(func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		_, again := n.heardAt[ping.Number]
		n.assume(atMostOnce, !again)
		n.assume(inOrder, ping.Number >= n.lastPing)
		n.assume(promptRequests, n.Now()-n.sentAt[ping.Number] < tick)
		n.assume(rightReceiver, n.name == "b")
		n.assume(honestPeers, ping.Claim == ping.Number)
		n.heardAt[ping.Number] = n.Now()
		n.lastPing = ping.Number
	})
}

func (*Node) Hello(int, *int) {}
