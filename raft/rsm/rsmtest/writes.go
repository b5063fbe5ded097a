package rsmtest

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// Writes find a write that was executed twice, at the first read that shows it, however many
// writes overlap. The zero value is for an empty store.
//
// A value can be split into its writes if they all end in the same byte, and have that byte
// nowhere else. Writes say nothing about other keys.
type Writes struct {
	mu   sync.Mutex
	keys map[string]*written
}

// written is what clients have written to one key.
type written struct {
	end      byte // the byte with which each write ends
	unsplit  bool // the writes don't have such an end
	times    map[string]int
	answered map[string]Answer

	// The longest prefix that reads have had in common so far, and how often it has each write. So
	// the next read costs only as much as it adds.
	prefix string
	counts map[string]int
}

// Begin notes that a client begins to put or append a text. Call done with the answer.
func (ws *Writes) Begin(key, text string) (done func(Answer)) {
	if text == "" {
		return func(Answer) {}
	}
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if ws.keys == nil {
		ws.keys = map[string]*written{}
	}
	k := ws.keys[key]
	if k == nil {
		k = &written{end: text[len(text)-1], times: map[string]int{},
			answered: map[string]Answer{}, counts: map[string]int{}}
		ws.keys[key] = k
	}
	k.unsplit = k.unsplit || strings.IndexByte(text, k.end) != len(text)-1
	if k.unsplit {
		return func(Answer) {}
	}
	k.times[text]++
	return func(a Answer) {
		ws.mu.Lock()
		defer ws.mu.Unlock()
		k.answered[text] = a
	}
}

// Check checks a value that a client has read: it has no text more often than clients have written
// it. The counter "executed once: can't tell" has the number of reads that it could not check.
func (ws *Writes) Check(w *sim.World, client, key, value string) {
	text, by, known := ws.twice(key, value)
	if !known {
		w.Count(countExecutedOnceCannotTell)
	}
	if text == "" {
		return
	}
	const most = 200 // as in the format
	if len(value) > most {
		writes := slices.DeleteFunc(strings.SplitAfter(value, text[len(text)-1:]),
			func(write string) bool { return write != text })
		copies := min(4, len(writes)) // which fit
		value = "…" + strings.Repeat(fmt.Sprintf("%.40s…", text), copies)
	}
	what := contract.Say(
		"The write of %.40q to %.40q was executed more than once: %s has read %.200q.",
		text, key, client, value)
	if by.Server != "" {
		what = contract.Say("%s The write was answered by %v.", what, by)
	}
	w.Blame(text)
	w.FailWith(CheckWriteHappensOnce, sim.Breach{Server: by.Server, Method: by.Method, What: what})
}

// twice returns a text that a value has too often, "" if there is none, and the answer to its
// write.
func (ws *Writes) twice(key, value string) (text string, by Answer, known bool) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	k := ws.keys[key]
	if k == nil || k.unsplit {
		return "", by, value == ""
	}
	if !strings.HasPrefix(value, k.prefix) {
		k.prefix = ""
		clear(k.counts)
	}
	for rest := value[len(k.prefix):]; ; {
		n := strings.IndexByte(rest, k.end) + 1
		if n == 0 {
			return "", by, true
		}
		text, rest = rest[:n], rest[n:]
		k.prefix = value[:len(value)-len(rest)]
		k.counts[text]++
		if k.times[text] > 0 && k.counts[text] > k.times[text] {
			return text, k.answered[text], true
		}
	}
}
