package peers

import (
	"encoding/binary"
	"hash/crc32"
	"runtime"
	"slices"
	"sync"
	"testing"

	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"6.824/raft/raftfiles"
)

// etcdServers is a cluster of RawNodes with files and TCP. It does its work in the order of etcd's
// own server (etcdserver/raft.go in v3.7.4). README.md lists the differences.
type etcdServers struct {
	*waiting
	servers [members]*etcdServer
	stop    chan struct{}
	running sync.WaitGroup
}

type etcdServer struct {
	*rawNode
	stop    <-chan struct{}
	yields  bool // see etcdWholeWith
	inbox   chan serverInput
	streams [members]*stream // to the other servers
	applies chan []etcdEntry
	appends chan *raftpb.Message // with AsyncStorageWrites

	files  *raftfiles.Storage
	record []byte // the entries that the next sync stores
}

// A serverInput is a command or a message.
type serverInput struct {
	command []byte
	message *raftpb.Message
}

// queueLength is more than can be in flight, so no goroutine of a server waits to fill a queue.
const queueLength = 8 * mostClients

// etcdServersWith returns a function that starts such a cluster.
func etcdServersWith(yields bool, changes ...func(*etcd.Config)) func(testing.TB) cluster {
	return func(t testing.TB) cluster {
		c := &etcdServers{waiting: newWaiting(), stop: make(chan struct{})}
		for i, n := range electEtcd(t, c.waiting, changes) {
			c.servers[i] = &etcdServer{
				rawNode: n, stop: c.stop, yields: yields, files: openFiles(t),
				inbox:   make(chan serverInput, queueLength),
				applies: make(chan []etcdEntry, queueLength),
				appends: make(chan *raftpb.Message, queueLength),
			}
		}
		for _, s := range c.servers {
			for j, to := range c.servers {
				if to != s {
					s.streams[j] = openStream(to.receive)
				}
			}
			c.running.Go(s.loop)
			c.running.Go(s.applyCommitted)
			c.running.Go(s.writeAsync)
		}
		return c
	}
}

func (s *etcdServer) receive(m *raftpb.Message) { s.inbox <- serverInput{message: m} }
func (s *etcdServer) send(m *raftpb.Message)    { s.streams[addressee(m)-1].send(m) }

// loop handles all waiting input at once, and proposes its commands in one message.
func (s *etcdServer) loop() {
	defer close(s.applies)
	defer close(s.appends)
	var commands [][]byte
	step := func(in serverInput) {
		if in.command != nil {
			commands = append(commands, in.command)
		} else {
			must(s.Step(asArgument(in.message)))
		}
	}
	for {
		commands = commands[:0]
		select {
		case in := <-s.inbox:
			step(in)
		case <-s.stop:
			return
		}
		if s.yields {
			runtime.Gosched()
		}
		for len(s.inbox) > 0 {
			step(<-s.inbox)
		}
		if len(commands) > 0 {
			must(inOneMessage(s.RawNode, commands))
		}
		for s.HasReady() {
			ready := s.Ready()
			if len(ready.CommittedEntries) > 0 {
				s.applies <- ready.CommittedEntries
			}
			if s.config.AsyncStorageWrites {
				s.dispatch(&ready)
			} else {
				s.writeAndSend(&ready)
			}
		}
	}
}

// writeAndSend handles a Ready without AsyncStorageWrites. A leader sends before it writes.
func (s *etcdServer) writeAndSend(ready *etcd.Ready) {
	leads := s.clients != nil
	if leads {
		s.sendAll(slices.Collect(pointers(ready.Messages)))
	}
	s.encode(ready.Entries)
	s.sync()
	must(persist(s.storage, ready))
	if !leads {
		s.sendAll(slices.Collect(pointers(ready.Messages)))
	}
	s.Advance(*ready)
}

// sendAll sends messages. Like etcd's server, it sends only the last of the responses to appends.
func (s *etcdServer) sendAll(messages []*raftpb.Message) {
	for i, m := range messages {
		if !answersAppend(m) || !slices.ContainsFunc(messages[i+1:], answersAppend) {
			s.send(m)
		}
	}
}

// dispatch handles a Ready with AsyncStorageWrites, where the writes are messages too.
func (s *etcdServer) dispatch(ready *etcd.Ready) {
	for m := range pointers(ready.Messages) {
		switch addressee(m) {
		case etcd.LocalAppendThread:
			s.appends <- m
		case etcd.LocalApplyThread: // loop has passed the entries on
			for _, response := range m.Responses {
				must(s.Step(response))
			}
		default:
			s.send(m)
		}
	}
}

// writeAsync writes all waiting appends with one sync, and then delivers their responses.
func (s *etcdServer) writeAsync() {
	var batch, toOthers []*raftpb.Message
	for first := range s.appends {
		batch = append(batch[:0], first)
		for len(s.appends) > 0 {
			batch = append(batch, <-s.appends)
		}
		for _, m := range batch {
			s.encode(m.Entries)
			must(s.storage.Append(m.Entries))
		}
		s.sync()
		toOthers = toOthers[:0]
		for _, m := range batch {
			for response := range pointers(m.Responses) {
				if addressee(response) == s.config.ID {
					s.receive(response)
				} else {
					toOthers = append(toOthers, response)
				}
			}
		}
		s.sendAll(toOthers)
	}
}

// encode adds entries to the next record, in a format like that of our Raft.
func (s *etcdServer) encode(entries []etcdEntry) {
	for e := range pointers(entries) {
		s.record = binary.AppendUvarint(s.record, termOf(e))
		s.record = binary.AppendUvarint(s.record, uint64(len(e.Data)))
		s.record = append(s.record, e.Data...)
	}
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// sync makes the record durable. Like etcd's log, it does not sync for a new commit index alone.
func (s *etcdServer) sync() {
	if len(s.record) == 0 {
		return
	}
	s.record = binary.LittleEndian.AppendUint32(s.record, crc32.Checksum(s.record, castagnoli))
	must(s.files.Append(s.record))
	must(s.files.Sync())
	s.record = s.record[:0]
}

// applyCommitted is a server's service. The leader's notifies the clients.
func (s *etcdServer) applyCommitted() {
	for entries := range s.applies {
		s.apply(entries)
	}
}

func (c *etcdServers) propose(command []byte) error {
	c.servers[0].inbox <- serverInput{command: command}
	c.await(command)
	return nil
}

func (c *etcdServers) close() {
	close(c.stop)
	c.running.Wait()
	for _, s := range c.servers {
		for _, stream := range s.streams {
			if stream != nil {
				stream.close()
			}
		}
		must(s.files.Close())
	}
}
