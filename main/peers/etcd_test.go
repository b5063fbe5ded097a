package peers

import (
	"context"
	"io"
	"log"
	"sync"
	"testing"
	"time"

	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// members is the size of each etcd cluster. Node i has the ID i+1.
const members = 3

// etcdStorage returns an empty log of a cluster of three.
func etcdStorage(t testing.TB) *etcd.MemoryStorage {
	index, term := uint64(1), uint64(1)
	storage := etcd.NewMemoryStorage()
	err := storage.ApplySnapshot(&raftpb.Snapshot{Metadata: &raftpb.SnapshotMetadata{
		ConfState: &raftpb.ConfState{Voters: []uint64{1, 2, 3}}, Index: &index, Term: &term,
	}})
	if err != nil {
		t.Fatal(err)
	}
	return storage
}

func etcdConfig(i int, storage *etcd.MemoryStorage) *etcd.Config {
	return &etcd.Config{
		ID: uint64(i + 1), ElectionTick: 10, HeartbeatTick: 1, Storage: storage,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256,
		Logger: &etcd.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}
}

// persist performs the writes of a Ready, which precede its messages.
func persist(storage *etcd.MemoryStorage, ready etcd.Ready) error {
	if ready.HardState != nil {
		if err := storage.SetHardState(ready.HardState); err != nil {
			return err
		}
	}
	return storage.Append(ready.Entries)
}

// etcdNodes is a cluster of three Nodes of go.etcd.io/raft/v3, each with the loop that its
// documentation shows. They exchange messages over channels.
type etcdNodes struct {
	nodes   []*etcdNode
	waiting *waiting
	stop    context.CancelFunc
	loops   sync.WaitGroup
}

type etcdNode struct {
	etcd.Node
	storage *etcd.MemoryStorage
	inbox   chan *raftpb.Message
}

func startEtcdNode(t testing.TB) cluster {
	ctx, stop := context.WithCancel(context.Background())
	c := &etcdNodes{waiting: newWaiting(), stop: stop}
	for i := range members {
		storage := etcdStorage(t)
		c.nodes = append(c.nodes, &etcdNode{
			Node: etcd.RestartNode(etcdConfig(i, storage)), storage: storage,
			inbox: make(chan *raftpb.Message, 4096),
		})
	}
	for i, n := range c.nodes {
		c.loops.Go(func() { n.receive(ctx) })
		c.loops.Go(func() { c.loop(ctx, n, i == 0) })
	}
	deadline := time.Now().Add(10 * time.Second)
	for ; c.nodes[0].Status().RaftState != etcd.StateLeader; time.Sleep(10 * time.Millisecond) {
		if err := c.nodes[0].Campaign(ctx); err != nil || time.Now().After(deadline) {
			t.Fatal("etcd: no leader in 10 s: ", err)
		}
	}
	return c
}

func (n *etcdNode) receive(ctx context.Context) {
	for {
		select {
		case m := <-n.inbox:
			n.Step(ctx, m)
		case <-ctx.Done():
			return
		}
	}
}

func (c *etcdNodes) loop(ctx context.Context, n *etcdNode, leads bool) {
	ticker := time.NewTicker(100 * time.Millisecond)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			n.Tick()
		case ready := <-n.Ready():
			if err := persist(n.storage, ready); err != nil {
				panic(err)
			}
			for _, m := range ready.Messages {
				select {
				case c.nodes[m.GetTo()-1].inbox <- m:
				case <-ctx.Done():
					return
				}
			}
			if leads {
				for _, entry := range ready.CommittedEntries {
					c.waiting.applied(entry.GetData())
				}
			}
			n.Advance()
		case <-ctx.Done():
			return
		}
	}
}

func (c *etcdNodes) propose(command []byte) error {
	command, done := c.waiting.tag(command)
	if err := c.nodes[0].Propose(context.Background(), command); err != nil {
		return err
	}
	<-done
	return nil
}

func (c *etcdNodes) close() {
	c.stop()
	c.loops.Wait()
	for _, n := range c.nodes {
		n.Stop()
	}
}

// etcdRawNodes is a cluster of three RawNodes in one goroutine, which also delivers the messages:
// the cost of consensus without goroutines or channels between the nodes.
type etcdRawNodes struct {
	nodes     []*etcd.RawNode
	storages  []*etcd.MemoryStorage
	submit    submitter
	proposals chan []byte
	waiting   *waiting
	quit      chan struct{}
	done      chan struct{}
}

// A submitter passes the commands that are waiting to the leader.
type submitter func(leader *etcd.RawNode, commands [][]byte) error

// oneByOne proposes each command alone, so the leader sends an append for each.
func oneByOne(leader *etcd.RawNode, commands [][]byte) error {
	for _, command := range commands {
		if err := leader.Propose(command); err != nil {
			return err
		}
	}
	return nil
}

// inOneMessage proposes all commands in one MsgProp, so the leader sends one append for all.
func inOneMessage(leader *etcd.RawNode, commands [][]byte) error {
	entries := make([]*raftpb.Entry, len(commands))
	for i, command := range commands {
		entries[i] = &raftpb.Entry{Data: command}
	}
	return leader.Step(&raftpb.Message{
		Type: raftpb.MsgProp.Enum(), From: new(uint64(1)), Entries: entries,
	})
}

func etcdRawNodesWith(submit submitter) func(testing.TB) cluster {
	return func(t testing.TB) cluster { return startEtcdRawNodes(t, submit) }
}

func startEtcdRawNodes(t testing.TB, submit submitter) cluster {
	c := &etcdRawNodes{
		submit: submit, proposals: make(chan []byte, 4096), waiting: newWaiting(),
		quit: make(chan struct{}), done: make(chan struct{}),
	}
	for i := range members {
		storage := etcdStorage(t)
		node, err := etcd.NewRawNode(etcdConfig(i, storage))
		if err != nil {
			t.Fatal(err)
		}
		c.nodes, c.storages = append(c.nodes, node), append(c.storages, storage)
	}
	if err := c.nodes[0].Campaign(); err != nil {
		t.Fatal(err)
	}
	c.settle()
	if c.nodes[0].BasicStatus().RaftState != etcd.StateLeader {
		t.Fatal("etcd: no leader")
	}
	go c.loop()
	return c
}

// loop passes all waiting proposals to the leader, and then settles the cluster.
func (c *etcdRawNodes) loop() {
	defer close(c.done)
	var commands [][]byte
	for {
		select {
		case command := <-c.proposals:
			for commands = append(commands[:0], command); len(c.proposals) > 0; {
				commands = append(commands, <-c.proposals)
			}
			if err := c.submit(c.nodes[0], commands); err != nil {
				panic(err)
			}
			c.settle()
		case <-c.quit:
			return
		}
	}
}

// settle processes Readys until there are none.
func (c *etcdRawNodes) settle() {
	for busy := true; busy; {
		busy = false
		for i, n := range c.nodes {
			if !n.HasReady() {
				continue
			}
			busy = true
			ready := n.Ready()
			if err := persist(c.storages[i], ready); err != nil {
				panic(err)
			}
			for _, m := range ready.Messages {
				c.nodes[m.GetTo()-1].Step(m)
			}
			if i == 0 {
				for _, entry := range ready.CommittedEntries {
					c.waiting.applied(entry.GetData())
				}
			}
			n.Advance(ready)
		}
	}
}

func (c *etcdRawNodes) propose(command []byte) error {
	command, done := c.waiting.tag(command)
	c.proposals <- command
	<-done
	return nil
}

func (c *etcdRawNodes) close() {
	close(c.quit)
	<-c.done
}
