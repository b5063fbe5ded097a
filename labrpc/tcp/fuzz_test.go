package tcp

import (
	"bufio"
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
)

func FuzzGreeting(f *testing.F) {
	f.Add([]byte(`{"labrpc":3,"from":"0","timeout":9,"to":"1","end":"e","method":"A.B"}` + "\n"))
	f.Add([]byte(`{"labrpc":3,"refused":"\u001b"}` + "\n"))
	f.Add([]byte("\x16\x03\x01"))
	f.Fuzz(func(t *testing.T, b []byte) {
		g, err := readGreeting(bufio.NewReaderSize(bytes.NewReader(b), maxGreeting))
		if err != nil {
			return
		}
		require.NotContains(t, printable(g.Refused), "\x1b")
		if caller, err := identify(g, nil); err == nil {
			require.False(t, strings.ContainsAny(caller.Name, "/\\\n\x00"))
		}
		var again bytes.Buffer
		require.NoError(t, g.write(&again))
		read, err := readGreeting(bufio.NewReaderSize(&again, 8*maxGreeting))
		require.NoError(t, err)
		require.Equal(t, g, read)
	})
}

func FuzzFrame(f *testing.F) {
	f.Add(frame{call: 7, payload: []byte("reply")}.append(nil))
	f.Add(failure(1, labrpc.ErrPanic).append(nil))
	f.Add([]byte("\x03\xff\xff\xff\x00\x00\x00\x00\x00\x00\x00\x01\x00 a size that is not true"))
	f.Fuzz(func(t *testing.T, b []byte) {
		got, err := readFrame(bufio.NewReader(bytes.NewReader(b)), 64<<20)
		if got != nil {
			require.LessOrEqual(t, cap(got.payload), 4*len(b)+2*piece)
		}
		if err == nil {
			require.True(t, bytes.HasPrefix(b, got.append(nil)))
			require.Equal(t, got.code != 0, got.err() != nil)
		}
	})
}

// Tree has a handler with arguments of many kinds.
type Tree struct {
	Name     string
	Children []*Tree
	Weights  map[int]float64
	Any      any
}

func (*Tree) Count(args *Tree, reply *int) { *reply = len(args.Children) }

// recorder is a transport that keeps the last request.
type recorder struct{ request []byte }

func (r *recorder) Carry(_ string, request []byte, _ func([]byte, error)) {
	r.request = bytes.Clone(request)
}

// FuzzLane sends any bytes on a lane, and any request to the decoder behind it.
func FuzzLane(f *testing.F) {
	var r recorder
	labrpc.NewEnd("a", "b", &r).Send("", &Tree{"t", []*Tree{{Any: 1}}, map[int]float64{1: 2}, "s"})
	f.Add(frame{call: 1, payload: r.request}.append(frame{}.append(nil)), r.request)
	n, server := newNode(f, Config{Name: "s"}), serverOf(new(Tree))
	f.Fuzz(func(t *testing.T, stream, request []byte) {
		ln := servedLaneOf(t, n, "Tree.Count", server)
		defer ln.out.close()
		defer ln.leave()
		require.Error(t, ln.serve(t.Context(), bufio.NewReader(bytes.NewReader(stream))))

		reply, err := server.Handle("Tree.Count", request, false,
			func(_, _ any) error { return nil })
		if err != nil {
			require.ErrorIs(t, err, labrpc.ErrBadType)
		}
		require.Equal(t, err == nil, len(reply) > 0)
	})
}
