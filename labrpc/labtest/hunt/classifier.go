package hunt

import (
	"reflect"
	"slices"
	"strconv"

	"6.824/labrpc"
)

// A classifier sorts RPC messages into kinds without knowing the protocol. For example, it
// distinguishes a granted vote from a refused one, and a heartbeat from an append with entries.
type classifier struct {
	pendingRequests map[callID]string // kind of each request that has no reply yet
	lastExchange    map[string]string // for each server, the request and reply it handled last
}

// A callID identifies an RPC.
type callID struct {
	caller, callee string
	number         uint64
}

func newClassifier() *classifier {
	return &classifier{pendingRequests: map[callID]string{}, lastExchange: map[string]string{}}
}

// classify returns an opaque key for the kind of the message in the send event e. The key of a
// reply includes the kind of its request, and the kinds of the server's previous request and
// reply. A common reply in an unusual sequence thus gets a key of its own. Messages must be
// classified in the order in which they are sent.
func (c *classifier) classify(e *labrpc.Event) string {
	shape := string(appendShape([]byte(e.Method), reflect.ValueOf(e.Body())))
	call := callID{caller: e.From, callee: e.To, number: e.N}
	if !e.Reply {
		if !e.OneWay {
			c.pendingRequests[call] = shape
		}
		return shape
	}

	exchange := c.pendingRequests[call] + " → " + shape
	delete(c.pendingRequests, call)
	previous := c.lastExchange[e.To]
	c.lastExchange[e.To] = exchange
	return previous + ", " + exchange
}

// enumFieldNames lists the usual names of plain string fields that are used as enumerations.
var enumFieldNames = []string{"Err", "Kind", "Op", "Type"}

// appendShape appends the shape of v to shape. The shape consists of the features that have few
// possible values: booleans, whether each slice or map is empty, and strings that look like
// enumerations. For example, it appends "true OK" for {Term: 7, Success: true, Err: "OK"}.
func appendShape(shape []byte, v reflect.Value) []byte {
	v = reflect.Indirect(v)
	switch v.Kind() {
	case reflect.Bool:
		return strconv.AppendBool(shape, v.Bool())
	case reflect.Slice, reflect.Map:
		return strconv.AppendBool(shape, v.Len() == 0)
	case reflect.Struct:
		for i := range v.NumField() {
			field := v.Field(i)
			if field.Kind() != reflect.String {
				shape = appendShape(shape, field)
				continue
			}
			hasDeclaredType := field.Type().PkgPath() != ""
			if hasDeclaredType || slices.Contains(enumFieldNames, v.Type().Field(i).Name) {
				shape = append(shape, ' ')
				shape = append(shape, field.String()...)
			}
		}
	}
	return shape
}
