package paxos_test

import (
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"6.824/main/agreement/paxos"
	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
)

// Whatever a message holds, a server neither panics nor hangs. Half of the messages are about the
// server's own ballot and near its slots, so that it takes them for real ones.
func TestStrangersMessages(t *testing.T) {
	types := []reflect.Type{reflect.TypeFor[paxos.Prepare](), reflect.TypeFor[paxos.Promise](),
		reflect.TypeFor[paxos.Accept](), reflect.TypeFor[paxos.Accepted](),
		reflect.TypeFor[paxos.Refused](), reflect.TypeFor[paxos.Heartbeat](),
		reflect.TypeFor[paxos.HeartbeatReply](), reflect.TypeFor[paxos.Install](),
		reflect.TypeFor[service.Request]()}
	led := 0
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 0))
		s := paxos.New(paxos.Config{Servers: 3, Rand: r, SnapshotEvery: 5}, nil)
		var written []paxos.Record
		forge := forger{r: r}
		for range 300 {
			var out step.Output[paxos.Record]
			event := step.Event{Message: forge.message(types[r.IntN(len(types))])}
			if r.IntN(20) == 0 {
				event.Message = nil
			}
			s.Step(max(0, s.Deadline()), event, &out)
			for _, m := range out.Messages {
				if m.To == 0 {
					s.Step(max(0, s.Deadline()-time.Millisecond), step.Event{Message: m.Body},
						&out)
				}
			}
			for _, e := range out.Events {
				switch e := e.(type) {
				case paxos.Began:
					forge.ballot = e.Ballot
				case paxos.Leads:
					led++
				}
			}
			if out.Compact {
				written = nil
			}
			written = append(written, out.Records...)
		}
		paxos.New(paxos.Config{Servers: 3, Rand: r}, written)
	}
	if led < 100 {
		t.Errorf("the server has led only %d times", led)
	}
}

// A forger makes messages up.
type forger struct {
	r      *rand.Rand
	ballot paxos.Ballot
}

func (f forger) message(t reflect.Type) any {
	v := reflect.New(t)
	f.fill(v.Elem())
	return v.Interface()
}

func (f forger) fill(v reflect.Value) {
	if v.Type() == reflect.TypeFor[paxos.Ballot]() && f.r.IntN(2) == 0 {
		v.Set(reflect.ValueOf(f.ballot))
		return
	}
	switch v.Kind() {
	case reflect.Int, reflect.Int64:
		v.SetInt(f.number())
	case reflect.Uint64:
		v.SetUint(uint64(f.number()))
	case reflect.Bool:
		v.SetBool(f.r.IntN(2) == 0)
	case reflect.String:
		v.SetString([]string{"", "x", "y"}[f.r.IntN(3)])
	case reflect.Pointer:
		if f.r.IntN(3) > 0 {
			v.Set(reflect.New(v.Type().Elem()))
			f.fill(v.Elem())
		}
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), f.r.IntN(4), 4))
		for i := range v.Len() {
			f.fill(v.Index(i))
		}
	case reflect.Struct:
		for _, field := range v.Fields() {
			f.fill(field)
		}
	case reflect.Uint8:
	default:
		panic("no forger for " + v.Type().String())
	}
}

// number returns a small number, or one near the ends of the range.
func (f forger) number() int64 {
	if f.r.IntN(10) > 0 {
		return f.r.Int64N(8)
	}
	return int64(f.r.Uint64()>>f.r.IntN(2)) | 1<<62
}
