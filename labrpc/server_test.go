package labrpc

import (
	"errors"
	"fmt"
	"io"
	"reflect"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// shapes has a method of each shape. The names of its handlers begin with "Yes".
type shapes struct{}

func (shapes) YesOneWay(*int)       {}
func (shapes) YesValue(int, *int)   {}
func (shapes) YesBoth(*int, *int)   {}
func (shapes) None()                {}
func (shapes) Value(int)            {}
func (shapes) Reversed(*int, int)   {}
func (shapes) Three(_, _, _ *int)   {}
func (shapes) Result(_, _ *int) int { return 0 }

func TestOnlyMethodsOfTwoShapesAreHandlers(t *testing.T) {
	for _, receiver := range []any{shapes{}, &shapes{}} {
		svc := MakeService(receiver)
		require.Len(t, svc.methods, 8)
		s := serverOf(receiver)
		for name := range svc.methods {
			_, err := s.find("shapes." + name)
			if require.Equal(t, strings.HasPrefix(name, "Yes"), err == nil, name); err != nil {
				require.ErrorContains(t, err, "the method exists")
			}
		}
		for _, name := range []string{"shapes.", "shapes.Missing"} {
			_, err := s.find(name)
			require.ErrorIs(t, err, ErrNoMethod)
			require.NotContains(t, err.Error(), "the method exists")
		}
	}
	require.Empty(t, MakeService(nil).methods)
}

func TestServiceReplacesOnlyThatOfItsName(t *testing.T) {
	s := MakeServer()
	add := func(name string, methods ...string) {
		s.AddService(MakeServiceOf(name, methods, func(*int, *int) {}))
	}
	add("A", "Old")
	add("A.B", "Old")
	add("B", "Old")
	add("A", "New")
	add("B")
	for method, want := range map[string]error{"A.New": nil, "A.B.Old": nil,
		"A.Old": ErrNoMethod, "B.Old": ErrNoMethod, "C.Old": ErrNoService} {
		_, err := s.find(method)
		require.ErrorIs(t, err, want, method)
	}
	s.AddService(MakeServiceOf("C", []string{"Chan"}, func(*int, *chan int) {}))
	_, err := s.accept("C.Chan", false)
	require.ErrorIs(t, err, ErrBadType)
}

// typeOf is a service that replies with the type of its argument.
type typeOf struct{}

func (typeOf) Any(args any, reply *string)               { *reply = fmt.Sprintf("%T", args) }
func (typeOf) Stringer(args fmt.Stringer, reply *string) { *reply = fmt.Sprintf("%T", args) }
func (typeOf) Sized(args Sized, reply *string)           { *reply = fmt.Sprintf("%T", args) }
func (typeOf) Reader(io.Reader, *string)                 {}

func TestHandlerOfAnInterfaceGetsTheTypeThatWasSentIfItFits(t *testing.T) {
	inBothModes(t, Options{Mistaken: func(error) {}}, func(t *testing.T, n *Network) {
		n.AddServer("b", serverOf(typeOf{}))
		for _, c := range []struct {
			method string
			args   any
			want   string
		}{
			{"Any", 1, "int"}, {"Any", new(1), "*int"},
			{"Stringer", ms, "time.Duration"}, {"Stringer", new(ms), "*time.Duration"},
			{"Sized", Large{1}, "*labrpc.Large"}, {"Sized", &Large{1}, "*labrpc.Large"},
			{"Reader", 1, ""},
		} {
			var got string
			err := n.Dial("a", "b").Do("typeOf."+c.method, c.args, &got)
			require.Equal(t, c.want, got)
			require.Equal(t, c.want == "", err != nil, "%v", err)
		}
	})
}

// Letter is a packed.
type Letter struct{ B byte }

func (l *Letter) AppendPacked(b []byte) []byte { return append(b, l.B) }

func (l *Letter) Unpack(b []byte) error {
	if len(b) != 1 {
		return errors.New("not one byte")
	}
	l.B = b[0]
	return nil
}

type letters struct{}

func (letters) Next(args Letter, reply *Letter)          { reply.B = args.B + 1 }
func (letters) Other(_ *struct{ B byte }, reply *Letter) {}

func TestStructThatEmbedsAPackedMessageKeepsItsFields(t *testing.T) {
	type signed struct {
		Letter
		By string
	}
	b, err := appendTyped(nil, &signed{Letter{'a'}, "me"})
	require.NoError(t, err)
	var got signed
	require.NoError(t, decodeTyped(b, &got))
	require.Equal(t, signed{Letter{'a'}, "me"}, got)
}

func TestPackedMessageEncodesItself(t *testing.T) {
	inBothModes(t, Options{Mistaken: func(error) {}}, func(t *testing.T, n *Network) {
		n.AddServer("b", serverOf(letters{}))
		end := n.Dial("a", "b")
		for _, args := range []any{Letter{'a'}, &Letter{'a'}, new(&Letter{'a'})} {
			var reply Letter
			require.NoError(t, end.Do("letters.Next", args, &reply))
			require.Equal(t, Letter{'b'}, reply)
			remote, err := appendTyped(nil, args)
			require.NoError(t, err)
			require.Equal(t, "a", string(remote))
		}
		require.EqualValues(t, 3*2, n.GetTotalBytes())
		require.ErrorIs(t, end.Do("letters.Next", (*Letter)(nil), new(Letter)), ErrBadType)
		require.ErrorIs(t, end.Do("letters.Other", Letter{}, new(Letter)), ErrBadType)
		require.ErrorIs(t, end.Do("letters.Next", Letter{}, new(struct{ B byte })), ErrBadType)
	})
}

func TestEachProblemIsReportedOnceAndInOnePlace(t *testing.T) {
	for _, c := range []struct {
		method             string
		oneWay             bool
		panicked, mistaken int // with Options.Panicked; without it, a panic counts as mistaken
	}{
		{method: "Wrong.Text"}, {method: "Wrong.Text", oneWay: true},
		{method: "Wrong.Panic", panicked: 1}, {method: "Wrong.Panic", oneWay: true, panicked: 1},
		{method: "Wrong.Exit", mistaken: 1}, {method: "Wrong.Exit", oneWay: true, mistaken: 1},
		{method: "Wrong.None", mistaken: 1}, {method: "Wrong.None", oneWay: true, mistaken: 1},
		{method: "Wrong.Any", mistaken: 1}, {method: "Wrong.Any", oneWay: true},
		{method: "Wrong.Chan", mistaken: 1}, {method: "Wrong.Chan", oneWay: true},
	} {
		for _, watched := range []bool{true, false} {
			var panics, mistakes notes
			var handler atomic.Value
			o := Options{Serving: func(string) { handler.Store(goroutine()) }}
			o.Mistaken = func(err error) {
				atServer := c.oneWay || errors.Is(err, ErrPanic)
				assert.Equal(t, atServer, handler.Load() == goroutine())
				mistakes.add(err)
			}
			want := []int{0, c.panicked + c.mistaken}
			if watched {
				want = []int{c.panicked, c.mistaken}
				o.Panicked = func(where string, _ any, _ []byte) {
					assert.Equal(t, handler.Load(), goroutine())
					panics.add(where)
				}
			}
			inBothModes(t, o, func(t *testing.T, n *Network) {
				n.AddServer("b", serverOf(Wrong{}))
				if e := n.Dial("a", "b"); c.oneWay {
					e.Send(c.method, 1)
				} else {
					e.Call(c.method, 1, new(string))
				}
				require.False(t, n.Dial("a", "nobody").Call(c.method, 1, new(string)))
				time.Sleep(time.Second)
				n.Cleanup()
				require.False(t, n.Dial("a", "b").Call(c.method, 1, new(string)))
				require.Equal(t, want, []int{len(panics.take()), len(mistakes.take())}, "%+v", c)
			})
		}
	}
}

func TestPanicAtADeletedServerLeavesNoTrace(t *testing.T) {
	var got notes
	o := Options{Mistaken: func(err error) { got.add(err) },
		Panicked: func(where string, _ any, _ []byte) { got.add(where) }}
	inBothModes(t, o, func(t *testing.T, n *Network) {
		n.AddServer("b", serverOf(sleepy{}))
		e, l := n.Dial("a", "b"), observe(n)
		for _, method := range []string{"sleepy.Panic", "sleepy.Sleep"} {
			e.Go(method, time.Second, new(int), func(error) {})
		}
		time.Sleep(ms)
		n.DeleteServer("b")
		require.Zero(t, n.GetCount("b"))
		time.Sleep(time.Minute)
		require.Empty(t, got.take())
		require.Equal(t, 2, l.count(ReplyDropped))
		for _, m := range l.history() {
			if m.kind == ReplyDropped {
				require.True(t, m.bytes == 0 && m.sum == 0, "%v", m)
			}
		}
	})
}

func TestPanicOfACallbackIsReportedAndTheNetworkGoesOn(t *testing.T) {
	var got notes
	o := Options{Panicked: func(_ string, value any, _ []byte) { got.add(value) }}
	inBothModes(t, o, func(t *testing.T, n *Network) {
		for i, f := range []func(){func() { panic("ouch") }, runtime.Goexit,
			func() { got.add("next") }} {
			n.At(time.Now().Add(time.Second), fmt.Sprint(i), f)
		}
		time.Sleep(time.Minute)
		require.Equal(t, []string{"ouch", "next"}, got.take())
	})
}

// A reply that reports an error has no body, so hooks don't see it.
func TestEventsAndHooksShowOnlyBodiesThatExist(t *testing.T) {
	inBothModes(t, Options{Mistaken: func(error) {}}, func(t *testing.T, n *Network) {
		n.AddServer("b", serverOf(Wrong{}))
		var hooked notes
		n.Hook(func(m *Message) Verdict { hooked.add(m.Reply); return Verdict{} })
		e, l := n.Dial("a", "b"), observe(n)
		for _, method := range []string{"Wrong.None", "Wrong.Any", "Wrong.Panic", "Wrong.Takes"} {
			err := e.Do(method, 1, new(string))
			time.Sleep(time.Second)
			require.Equal(t, []string{"false"}, hooked.take(), method)
			require.Equal(t, []string{"sent", "delivered", "replied", "failed"},
				l.kinds(l.last().N))
			replied := l.events[len(l.events)-2]
			require.NotEmpty(t, replied.Why)
			require.ErrorContains(t, err, replied.Why)
			require.Zero(t, replied.Sum)
			require.Nil(t, replied.wire)
		}
		for _, args := range []any{Undecodable{}, Box{make(chan int)}} {
			require.ErrorIs(t, e.Do("Wrong.Decoder", args, new(int)), ErrBadType)
			require.Empty(t, hooked.take())
		}
		time.Sleep(time.Second)
		require.Equal(t, []string{"failed"}, l.kinds(l.last().N))
		require.Zero(t, l.last().Sum)
		n.SetDefault(Conditions{Cut: true})
		require.ErrorIs(t, e.Do("Wrong.Text", 1, new(string)), ErrLost)
		require.Empty(t, hooked.take())
	})
}

func TestHookMayChangeOnlyTheType(t *testing.T) {
	inBothModes(t, Options{}, func(t *testing.T, n *Network) {
		n.AddServer("b", serverOf(typeOf{}))
		OnRequest(n, func(m *Message, d *time.Duration) Verdict {
			m.Body = int64(*d)
			return Verdict{}
		})
		var got string
		require.NoError(t, n.Dial("a", "b").Do("typeOf.Any", ms, &got))
		require.Equal(t, "int64", got)
	})
}

// Labgob warns once a process for each type, so this test makes new types.
func TestReplyThatIsNotZeroIsWarnedOf(t *testing.T) {
	log, n := logged(t), MakeNetwork()
	defer n.Cleanup()
	n.AddServer("b", serverOf(echo{}))
	remote, _ := remoteEnd(t, echo{})
	for _, e := range []*ClientEnd{n.Dial("a", "b"), remote} {
		field := fmt.Sprint("Used", usedReplies.Add(1))
		reply := reflect.New(reflect.StructOf(
			[]reflect.StructField{{Name: field, Type: reflect.TypeFor[bool]()}}))
		reply.Elem().Field(0).SetBool(true)
		e.Call("echo.Text", "", reply.Interface())
		require.Regexp(t, "non-zero variable.*"+field, log.String())
	}
}

var usedReplies atomic.Int64
