package bubble

import (
	"runtime"
	"strconv"
	"strings"
)

// maxDumpBytes limits the size of a goroutine dump. Tests lower it.
var maxDumpBytes = 64 << 20

// dumpGoroutines returns all goroutines of the process, beginning with the caller. isComplete is
// false if the dump was truncated, which happens only with tens of thousands of goroutines. The
// runtime stops the whole process while it writes the dump.
func dumpGoroutines() (dump []goroutine, isComplete bool) {
	const minBytes, typicalEntryBytes = 1 << 20, 2 << 10
	estimate := max(minBytes, runtime.NumGoroutine()*typicalEntryBytes)
	buf := make([]byte, min(estimate, maxDumpBytes))
	size := runtime.Stack(buf, true)
	for size == len(buf) && len(buf) < maxDumpBytes {
		buf = make([]byte, 2*len(buf))
		size = runtime.Stack(buf, true)
	}

	for entry := range strings.SplitSeq(strings.TrimSpace(string(buf[:size])), "\n\n") {
		if g, ok := parseGoroutine(entry); ok {
			dump = append(dump, g)
		}
	}
	return dump, size < len(buf)
}

// currentBubble returns the name that dumps use for the caller's bubble.
func currentBubble() string {
	var buf [4 << 10]byte // Only the header line is needed.
	size := runtime.Stack(buf[:], false)
	g, _ := parseGoroutine(string(buf[:size]))
	return g.bubble
}

// parseGoroutine parses one entry of a dump, which consists of a stack below a header such as
//
//	goroutine 7 [sleep (durable), 2 minutes, synctest bubble 1 labels:{"actor": "client"}]:
//
// It returns false if the header is malformed. The function avoids regular expressions, which
// would be a hundred times slower, because the watchdog repeatedly parses thousands of entries.
func parseGoroutine(entry string) (goroutine, bool) {
	header, stack, _ := strings.Cut(entry, "\n")
	header, hasPrefix := strings.CutPrefix(header, "goroutine ")
	id, afterID, _ := strings.Cut(header, " ")
	_, status, _ := strings.Cut(afterID, "[")
	status, hasSuffix := strings.CutSuffix(status, "]:")
	if !hasPrefix || !hasSuffix {
		return goroutine{}, false
	}
	status, labels, _ := strings.Cut(status, " labels:{")
	state, attributes, _ := strings.Cut(status, ", ")

	g := goroutine{id: id, stack: stack, text: entry}
	g.state, g.isDurablyBlocked = strings.CutSuffix(state, " (durable)")
	for attribute := range strings.SplitSeq(attributes, ", ") {
		if strings.HasPrefix(attribute, "synctest bubble ") {
			g.bubble = attribute
		}
	}
	if labels != "" {
		g.runLabel = labelValue(labels, "lab")
		g.actor = labelValue(labels, "actor")
		g.process = labelValue(labels, "process")
	}
	return g, true
}

// labelValue returns the value for name in a list such as `"actor": "client", "lab": "seed 1"`, or
// "" if the label is missing.
func labelValue(labels, name string) string {
	_, value, ok := strings.Cut(labels, strconv.Quote(name)+": ")
	if !ok {
		return ""
	}
	quoted, err := strconv.QuotedPrefix(value)
	if err != nil {
		return ""
	}
	value, _ = strconv.Unquote(quoted)
	return value
}
