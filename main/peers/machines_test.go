package peers

import (
	"log/slog"
	"net"
	"strconv"
	"testing"

	"6.824/labrpc"
	"6.824/labrpc/tcp"
	"6.824/raft"
	"6.824/raft/raftfiles"
)

// machines are the network and the disks of a cluster of our Raft.
type machines interface {
	dial(from, to int) *labrpc.ClientEnd
	serve(node int, server *labrpc.Server)
	disk(node int) *raft.Persister
	close()
}

// memoryMachines have labrpc's network, in real time, and disks in memory.
type memoryMachines struct{ net *labrpc.Network }

func inMemory(testing.TB) machines { return memoryMachines{labrpc.MakeNetwork()} }

func (m memoryMachines) dial(from, to int) *labrpc.ClientEnd   { return m.net.Dial(from, to) }
func (m memoryMachines) serve(node int, server *labrpc.Server) { m.net.AddServer(node, server) }
func (m memoryMachines) disk(int) *raft.Persister              { return raft.MakePersister() }
func (m memoryMachines) close()                                { m.net.Cleanup() }

// realMachines have TCP on loopback, and files with fsync.
type realMachines [members]struct {
	node     *tcp.Node
	listener net.Listener
	files    *raftfiles.Storage
}

func withFilesAndTCP(t testing.TB) machines {
	m := new(realMachines)
	for i := range m {
		node, err := tcp.New(tcp.Config{Cluster: "peers", Name: strconv.Itoa(i),
			Logger: slog.New(slog.DiscardHandler)})
		must(err)
		m[i].node, m[i].listener, m[i].files = node, listen(), openFiles(t)
	}
	return m
}

func (m *realMachines) dial(from, to int) *labrpc.ClientEnd {
	return m[from].node.Dial(strconv.Itoa(to), m[to].listener.Addr().String())
}

func (m *realMachines) serve(i int, server *labrpc.Server) {
	go func() { must(m[i].node.Serve(m[i].listener, tcp.Services{Peers: server})) }()
}

func (m *realMachines) disk(i int) *raft.Persister { return raft.NewPersister(m[i].files) }

func (m *realMachines) close() {
	for _, machine := range m {
		machine.node.Close()
		must(machine.files.Close())
	}
}

func openFiles(t testing.TB) *raftfiles.Storage {
	files, err := raftfiles.Open(t.TempDir())
	must(err)
	return files
}

func listen() net.Listener {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(err)
	return listener
}
