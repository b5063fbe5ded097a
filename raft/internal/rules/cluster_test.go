package rules

import (
	"bytes"
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labgob"
	simdisk "6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
)

type (
	logEntry struct {
		Term    int
		Command any
	}
	voteArgs struct {
		Term, LastLogIndex, LastLogTerm int
		PreVote                         bool
	}
	voteReply struct {
		Term        int
		VoteGranted bool
	}
	appendArgs struct {
		Term, PrevLogIndex, PrevLogTerm, LeaderCommit int
		Entries                                       []logEntry
	}
	snapshotArgs struct {
		Term int
		Data []byte
	}
	appendReply struct {
		Term    int
		Success bool
	}
	// A progressReply says how far the follower's log matches.
	progressReply struct {
		Success   bool
		NextIndex int
	}
)

// Raft is a fake server: its handlers do what the test says.
type Raft struct {
	c       *cluster
	process *sim.Process
	disk    raft.Storage
	log     []logEntry
	saves   int
}

func (rf *Raft) Gossip(_ *voteArgs, _ *voteReply) {}

func (rf *Raft) RequestVote(a *voteArgs, r *voteReply) {
	r.Term, r.VoteGranted = a.Term, rf.c.handle(rf)
}

func (rf *Raft) AppendEntries(a *appendArgs, r *appendReply) {
	r.Term, r.Success = a.Term, rf.c.handle(rf)
}

func (rf *Raft) InstallSnapshot(_ *snapshotArgs, _ *appendReply) { rf.c.handle(rf) }

func (rf *Raft) AppendSome(_ *appendArgs, r *progressReply) {
	r.Success = rf.c.handle(rf)
	r.NextIndex = len(rf.log) + 1
}

// save saves the log, and a snapshot up to an index if that is not 0.
func (rf *Raft) save(snapshotIndex int) {
	if rf.c.volatile {
		return
	}
	var state bytes.Buffer
	e := labgob.NewEncoder(&state)
	rf.saves++ // stands for the term and the vote
	_, _ = e.Encode(rf.saves), e.Encode(rf.log)
	snapshot := []byte{}
	if snapshotIndex > 0 {
		snapshot = fmt.Append(nil, snapshotIndex)
	}
	_ = rf.disk.Replace(state.Bytes(), snapshot)
}

// recorded is a Storage that only records its writes as events.
type recorded struct {
	raft.Storage
	p *sim.Process
}

func (r recorded) Replace(state, _ []byte) error {
	return r.p.Open().Replace(map[string][]byte{"state": state})
}

type cluster struct {
	*sim.World
	monitor  *Monitor
	servers  []*Raft
	handle   func(*Raft) bool
	volatile bool // the servers save nothing
	origin   int  // the index before the first entry, in AppendEntries
}

// play runs a script on three fake servers.
func play(t *testing.T, snapshots bool, script func(*cluster)) *sim.Outcome {
	return playOn(t, 3, snapshots, script)
}

func playOn(t *testing.T, servers int, snapshots bool, script func(*cluster)) *sim.Outcome {
	o := sim.Run(t, sim.Config{Seed: 1, Limit: time.Minute, Patience: time.Minute,
		Inspect: !raceEnabled}, func(w *sim.World) {
		names := []string{"raft/0", "raft/1", "raft/2", "raft/3", "raft/4"}[:servers]
		m := Watch(w, names, Options{NoSnapshots: !snapshots,
			SnapshotIndex: func(b []byte) (int, bool) {
				index, err := strconv.Atoi(string(b))
				return index, err == nil
			}})
		c := &cluster{World: w, monitor: m, servers: make([]*Raft, len(names))}
		for i, name := range names {
			w.AddMachine(name, func(p *sim.Process) func() {
				c.servers[i] = &Raft{c: c, process: p, disk: m.Storage(p, recorded{p: p})}
				m.Inspect(p, c.servers[i])
				p.Serve(c.servers[i])
				return nil
			}).Start()
		}
		script(c)
		w.Sleep(time.Second)
	})
	require.Empty(t, o.Frozen)
	return o
}

// restart restarts a server, which then has an empty log.
func (c *cluster) restart(i int) {
	old := c.servers[i]
	c.Machine(old.process.Name()).Crash(simdisk.Keep)
	c.Machine(old.process.Name()).Start()
	c.Sleep(time.Millisecond)
	c.servers[i].saves = old.saves
}

// call sends a request, which the receiver answers with handle.
func (c *cluster) call(from, to int, method string, args, reply any, handle func(*Raft) bool) {
	c.handle = handle
	end := c.servers[from].process.Dial(c.servers[to].process.Name())
	go end.Call("Raft."+method, args, reply)
	c.Sleep(100 * time.Millisecond)
}

// Ways to answer.
func yes(*Raft) bool { return true }
func no(*Raft) bool  { return false }

func savesAndSaysYes(rf *Raft) bool { rf.save(0); return true }

// stores replaces the log by entries of these terms, saves it, and says yes.
func stores(terms ...int) func(*Raft) bool {
	return func(rf *Raft) bool { rf.log = logOf(terms...); return savesAndSaysYes(rf) }
}

func logOf(terms ...int) (log []logEntry) {
	for _, term := range terms {
		log = append(log, logEntry{term, "x"})
	}
	return log
}

// ask asks for a vote, for a candidate whose log has entries of these terms.
func (c *cluster) ask(from, to, term int, handle func(*Raft) bool, log ...int) {
	args := &voteArgs{Term: term, LastLogIndex: len(log)}
	if len(log) > 0 {
		args.LastLogTerm = log[len(log)-1]
	}
	c.call(from, to, "RequestVote", args, &voteReply{}, handle)
}

// A sender is a leader whose requests the test sends.
type sender struct {
	*cluster
	id, term int
}

// elect makes a server the leader of a term, with the vote of another. The leader saves its log.
func (c *cluster) elect(id, voter, term int, log ...int) sender {
	stores(log...)(c.servers[id])
	c.ask(id, voter, term, savesAndSaysYes, log...)
	return sender{c, id, term}
}

// send sends the entries of a log after the index prev.
func (l sender) send(to, prev, commit int, handle func(*Raft) bool, log ...int) {
	args := &appendArgs{Term: l.term, PrevLogIndex: l.origin + prev, LeaderCommit: commit,
		Entries: logOf(log[prev:]...)}
	if prev > 0 {
		args.PrevLogTerm = log[prev-1]
	}
	l.call(l.id, to, "AppendEntries", args, &appendReply{}, handle)
}

// replicate saves a log at the leader and at a follower.
func (l sender) replicate(to int, log ...int) {
	stores(log...)(l.servers[l.id])
	l.send(to, 0, 0, stores(log...), log...)
}
