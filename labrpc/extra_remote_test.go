package labrpc

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// directRemote is a Transport to a server in this process. It may cut the messages short.
type directRemote struct {
	server         *Server
	refusal        error
	request, reply int // the most bytes that get through, if positive
	oneWay         []error
}

func (d *directRemote) Carry(method string, request []byte, done func([]byte, error)) {
	cut := func(b []byte, most int) []byte {
		if most > 0 {
			b = b[:min(most, len(b))]
		}
		return bytes.Clone(b)
	}
	reply, err := d.server.Handle(method, cut(request, d.request), done == nil,
		func(_, _ any) error { return d.refusal })
	if done == nil {
		d.oneWay = append(d.oneWay, err)
		return
	}
	go done(cut(reply, d.reply), err)
}

func remoteEnd(t *testing.T, receivers ...any) (*ClientEnd, *directRemote) {
	d := &directRemote{server: MakeServer()}
	for _, r := range receivers {
		d.server.AddService(MakeService(r))
	}
	return NewEnd(t.Name(), "b", d), d
}

func TestEveryKindOfCallIsCarried(t *testing.T) {
	b := new(inbox)
	e, d := remoteEnd(t, b)
	for i, begin := range []func(string, any, any, func(error)){e.Go, e.Begin} {
		reply, errs := 0, make(chan error)
		begin("inbox.Add", i, &reply, func(err error) { errs <- err })
		require.Len(t, b.seen(), i+1, "the transport has the request")
		require.NoError(t, <-errs)
		require.Equal(t, i+1, reply)
	}
	e.Send("inbox.Tell", 2)
	e.Send("inbox.Add", 3)
	require.True(t, e.Call("inbox.Add", 4, new(int)))
	require.Equal(t, []int{0, 1, 2, 3, 4}, b.seen())
	require.Equal(t, []error{nil, nil}, d.oneWay)
	require.Equal(t, 3, d.server.GetCount())
	require.True(t, d.server.Has("inbox.Tell"))
	require.False(t, d.server.Has("inbox."))
}

func TestRemoteCallReportsEachFailure(t *testing.T) {
	logged(t)
	b := new(inbox)
	e, d := remoteEnd(t, b, Wrong{}, echo{})
	for _, c := range []struct {
		method      string
		args, reply any
		want        error
		where       string
	}{
		{"inbox.Add", nil, new(int), ErrBadType, "arguments"},
		{"inbox.Add", make(chan int), new(int), ErrBadType, "arguments"},
		{"inbox.Add", Box{make(chan int)}, new(int), ErrBadType, "arguments"},
		{"inbox.Add", uint(1), new(int), ErrBadType, "arguments"},
		{"inbox.Add", 1, 0, ErrBadType, "non-nil pointer"},
		{"inbox.Add", 1, (*int)(nil), ErrBadType, "non-nil pointer"},
		{"inbox.Tell", 1, new(int), ErrNoMethod, "use Send"},
		{"nobody.Add", 1, new(int), ErrNoService, "nobody"},
		{"Wrong.Any", 1, new(Box), ErrBadType, "cannot be sent"},
		{"Wrong.Text", 1, new(int), ErrBadType, "reply"},
		{"Wrong.Text", 1, new(chan int), ErrBadType, "reply"},
	} {
		err := e.Do(c.method, c.args, c.reply)
		require.ErrorIs(t, err, c.want, "%+v", c)
		require.ErrorContains(t, err, c.method+" from "+t.Name()+" to b", "%+v", c)
		require.ErrorContains(t, err, c.where, "%+v", c)
	}
	d.refusal = errors.New("refused")
	require.ErrorIs(t, e.Do("inbox.Add", 1, new(int)), d.refusal)
	require.Empty(t, b.seen())

	d.refusal = nil
	for _, most := range []*int{&d.request, &d.reply} {
		for *most = 1; *most < 3+len("text"); *most++ {
			require.ErrorIs(t, e.Do("echo.Text", "text", new(string)), ErrBadType)
		}
		*most = 0
	}
}

func TestRemoteMistakeIsLoggedOnce(t *testing.T) {
	log := logged(t)
	e, d := remoteEnd(t, echo{})
	e.name = t.TempDir() // the errors of an earlier run of this test have been logged
	d.refusal = ErrLost
	for range 2 {
		require.ErrorIs(t, e.Do("echo.Text", "", new(string)), ErrLost)
		require.ErrorIs(t, e.Do("echo.Other", "", new(string)), ErrNoMethod)
	}
	require.Equal(t, 1, strings.Count(log.String(), "echo.Other"))
	require.NotContains(t, log.String(), "echo.Text")
}
