package fields

import (
	"encoding/json"
	"log"
	"math"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

type role int

func (role) String() string { panic("code of the server has run") }

type link struct {
	when time.Time
	next *link
}

type server struct {
	mu      sync.Mutex
	done    chan bool
	logger  *log.Logger
	role    role
	dead    atomic.Bool
	id      int64
	waiting map[int]chan bool
	links   map[string]link
	any     any
}

func TestChanges(t *testing.T) {
	start := time.Unix(100, 0)
	s := &server{done: make(chan bool), logger: log.Default(), role: 2, id: 1 << 60,
		waiting: map[int]chan bool{7: nil}, links: map[string]link{"a": {when: time.Unix(102, 0)}}}
	s.any = s
	s.mu.Lock()
	defer s.mu.Unlock()
	var r Reader
	for _, v := range []any{s, nil, 7, (*server)(nil)} {
		r.Add(v)
	}
	require.JSONEq(t, `{"server.role":2, "server.dead":false, "server.id":"1152921504606846976",
		"server.waiting":{"7":"chan bool"}, "server.links":{"a":{"when":"2.000000s","next":null}},
		"server.any":"*fields.server"}`, string(r.Changes(start)))
	require.Nil(t, r.Changes(start))
	s.dead.Store(true)
	require.JSONEq(t, `{"server.dead":true}`, string(r.Changes(start)))
	for range FullEvery - 2 {
		s.id++
		require.NotContains(t, string(r.Changes(start)), "role")
	}
	s.id++
	require.Contains(t, string(r.Changes(start)), "role")
}

func TestAnyValueIsBounded(t *testing.T) {
	ring, loop, large, wide := &link{}, map[any]any{}, map[int]int{}, make([]any, maxItems)
	ring.next, loop[ring] = ring, loop
	for i := range 10_000 {
		large[i], wide[i%maxItems] = i, wide
	}
	for want, value := range map[string]any{
		`"next":"…"`: ring, `"…"`: loop, `{"…":"10000 in all"}`: large, `"…","…"`: wide,
		`"9999":0}`: make([]int, 10_000), `"10000 bytes"`: make([]byte, 10_000),
		`end (20003 bytes)`: strings.Repeat("ä", 10_000) + "end", `"NaN"`: math.NaN(),
		`"0102"`: [2]byte{1, 2}, `\u003c/script>`: "</script>",
	} {
		var r Reader
		r.Add(&server{any: value})
		text := r.Changes(time.Time{})
		require.True(t, json.Valid(text), "%s", text)
		require.Contains(t, string(text), want)
		require.Less(t, len(text), 8<<10, want)
	}
}
