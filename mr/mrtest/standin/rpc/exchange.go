package rpc

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"6.824/mr/mrtest/internal/system"
)

// A Message is a request or a reply on the simulated network. The network knows nothing of gob's
// rules, so the values wait in the server's inbox, and the message has only their text.
type Message struct {
	Call  int // the call's number within the run
	Value string
}

// describe returns a value as a message shows it.
func describe(value any) string {
	const longest = 300
	text, _ := json.Marshal(value) // what JSON can't express is not shown
	if len(text) > longest {
		return strings.ToValidUTF8(string(text[:longest]), "") + "…"
	}
	return string(text)
}

// An exchange is a call on its way.
type exchange struct {
	method  string
	step    system.Step // the step in which the client sent the call
	handler reflect.Value
	args    *stream

	answered bool    // the handler has returned
	reply    *stream // nil if the handler has failed, or its reply can't be encoded
	err      error   // for the caller

	omitted []string // the fields of the reply that are zero, and so not sent
}

// An inbox has the calls that are on their way to a process.
type inbox struct {
	mu      sync.Mutex
	pending map[int]*exchange
	idle    map[reflect.Type][]*stream
	offered map[string][]string // the methods by service
}

var processInbox inbox // see system.Variable

// offer returns the methods of all services of the process that have a name, with those of a new
// one. Each [Server] may have such a service.
func (in *inbox) offer(service string, handlers map[string]reflect.Value) []string {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.offered == nil {
		in.offered = map[string][]string{}
	}
	all := slices.AppendSeq(slices.Clone(in.offered[service]), maps.Keys(handlers))
	slices.Sort(all)
	in.offered[service] = slices.Compact(all)
	return in.offered[service]
}

// post adds a call.
func (in *inbox) post(call int, x *exchange) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.pending == nil {
		in.pending = map[int]*exchange{}
	}
	in.pending[call] = x
}

// handle runs the handler of a call. That gets a goroutine of its own, which may end at any time.
func (in *inbox) handle(request, reply *Message) {
	in.mu.Lock()
	x := in.pending[request.Call]
	delete(in.pending, request.Call)
	in.mu.Unlock()
	if x == nil { // it was meant for an earlier process of this machine
		return
	}
	answered := make(chan string, 1)
	go func() {
		defer close(answered)
		p := system.Current()
		defer p.Recover()
		answered <- p.Handle(request.Call, func() string { return in.answer(x) })
	}()
	*reply = Message{request.Call, <-answered}
}

// answer decodes the arguments, calls the handler and encodes its reply, which it describes.
func (in *inbox) answer(x *exchange) string {
	t := x.handler.Type()
	byValue := t.In(0).Kind() != reflect.Pointer
	args := reflect.New(t.In(0))
	if !byValue {
		args = reflect.New(t.In(0).Elem())
	}
	err := x.decode(in, x.args, args.Interface())
	if byValue {
		args = args.Elem()
	}
	reply := reflect.New(t.In(1).Elem())
	switch r := reply.Elem(); r.Kind() {
	case reflect.Map:
		r.Set(reflect.MakeMap(r.Type()))
	case reflect.Slice:
		r.Set(reflect.MakeSlice(r.Type(), 0, 0))
	}
	if err == nil {
		err, _ = x.handler.Call([]reflect.Value{args, reply})[0].Interface().(error)
	}
	x.answered = true
	if err != nil && err.Error() != "" { // net/rpc sends only the text
		x.err = ServerError(err.Error())
		return "error: " + err.Error()
	}
	if x.reply, err = x.encode(in, reply.Interface()); err != nil {
		return "the server closes the connection: " + err.Error()
	}
	x.omitted = zeroFields(reply, "", 0)
	return describe(reply.Interface())
}

// A stream carries values of one type. It is used again, since most of gob's time goes into the
// first value.
type stream struct {
	of reflect.Type
	bytes.Buffer
	encoder *gob.Encoder
	decoder *gob.Decoder
}

// encode returns a stream with one value in it.
func (in *inbox) encode(value any) (*stream, error) {
	s := &stream{of: reflect.TypeOf(value)}
	in.mu.Lock()
	if idle := in.idle[s.of]; len(idle) > 0 {
		s, in.idle[s.of] = idle[len(idle)-1], idle[:len(idle)-1]
	} else {
		s.encoder, s.decoder = gob.NewEncoder(&s.Buffer), gob.NewDecoder(&s.Buffer)
	}
	in.mu.Unlock()
	if err := s.encoder.Encode(value); err != nil {
		return nil, err
	}
	return s, nil
}

// decode takes the value out of a stream.
func (in *inbox) decode(s *stream, into any) error {
	if err := s.decoder.Decode(into); err != nil {
		return err
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.idle == nil {
		in.idle = map[reflect.Type][]*stream{}
	}
	in.idle[s.of] = append(in.idle[s.of], s)
	return nil
}
