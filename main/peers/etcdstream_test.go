package peers

import (
	"bufio"
	"encoding/binary"
	"io"
	"net"
	"slices"
	"sync"

	"go.etcd.io/raft/v3/raftpb"
)

// A stream carries etcd's messages one way over TCP. As in etcd's rafthttp/stream.go, one
// goroutine encodes them and flushes when no more are waiting, and another decodes them.
type stream struct {
	queue   chan *raftpb.Message
	running sync.WaitGroup
}

const streamBuffer = 64 << 10 // bytes

// openStream returns a stream that passes each message to receive.
func openStream(receive func(*raftpb.Message)) *stream {
	listener := listen()
	defer listener.Close()
	out, err := net.Dial("tcp", listener.Addr().String())
	must(err)
	in, err := listener.Accept()
	must(err)
	s := &stream{queue: make(chan *raftpb.Message, queueLength)}
	s.running.Go(func() { s.write(out) })
	s.running.Go(func() { readMessages(in, receive) })
	return s
}

func (s *stream) send(m *raftpb.Message) { s.queue <- m }

func (s *stream) close() {
	close(s.queue)
	s.running.Wait()
}

// write writes each message of the queue after its size.
func (s *stream) write(conn net.Conn) {
	defer conn.Close()
	w := bufio.NewWriterSize(conn, streamBuffer)
	var encoded []byte
	for m := range s.queue {
		encoded = marshal(encoded, m)
		// After an error in Write, Flush returns it.
		_, _ = w.Write(binary.AppendUvarint(w.AvailableBuffer(), uint64(len(encoded))))
		_, _ = w.Write(encoded)
		if len(s.queue) == 0 {
			must(w.Flush())
		}
	}
}

// readMessages reads until the other side closes the connection.
func readMessages(conn net.Conn, receive func(*raftpb.Message)) {
	defer conn.Close()
	r := bufio.NewReaderSize(conn, streamBuffer)
	var encoded []byte
	for {
		size, err := binary.ReadUvarint(r)
		if err == io.EOF {
			return
		}
		must(err)
		encoded = slices.Grow(encoded[:0], int(size))[:size]
		_, err = io.ReadFull(r, encoded)
		must(err)
		m := new(raftpb.Message)
		unmarshal(encoded, m)
		receive(m)
	}
}
