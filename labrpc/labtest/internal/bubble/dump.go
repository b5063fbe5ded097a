package bubble

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"

	"6.824/labrpc/labtest/contract"
)

// Go does not promise the format of a goroutine dump. So the reader checks that it understands the
// entry of its own goroutine, and the header of every other. If not, [Bubble.Run] draws no
// conclusion from dumps.

// Tests replace these variables.
var (
	maxDumpBytes = 64 << 20 // limit on the size of a goroutine dump
	writeStacks  = runtime.Stack
)

// dumpGoroutines returns all goroutines of the process, beginning with the caller. It returns none
// if b has found dumps to be unreadable, now or earlier. isComplete is false if the dump was
// truncated, which happens only with tens of thousands of goroutines. The runtime stops the whole
// process while it writes the dump.
func (b *Bubble) dumpGoroutines() (dump []goroutine, isComplete bool) {
	if b.hasUnreadableDumps.Load() {
		return nil, true
	}

	const minBytes, typicalEntryBytes = 1 << 20, 2 << 10
	labelTracebacks()
	estimate := max(minBytes, runtime.NumGoroutine()*typicalEntryBytes)
	buf := make([]byte, min(estimate, maxDumpBytes))
	size := writeStacks(buf, true)
	for size == len(buf) && len(buf) < maxDumpBytes {
		buf = make([]byte, 2*len(buf))
		size = writeStacks(buf, true)
	}

	isComplete = size < len(buf)
	entries := strings.Split(strings.TrimSpace(string(buf[:size])), "\n\n")
	if !isComplete {
		entries = entries[:len(entries)-1]
	}
	for _, entry := range entries {
		if g, ok := parseGoroutine(entry); ok {
			dump = append(dump, g)
		}
	}

	hasCaller := len(dump) > 0 && dump[0].isRunning("bubble.(*Bubble).dumpGoroutines")
	hasOthers := len(dump) > 1 // Every test has at least the main goroutine beside its own.
	if !hasCaller || !hasOthers || len(dump) < len(entries) {
		b.noteUnreadableDump()
		return nil, true
	}
	return dump, isComplete
}

// identify finds the name that dumps use for b. The caller must be in b, and have its label.
func (b *Bubble) identify() {
	const typicalEntryBytes = 4 << 10 // Only the header line is needed.
	buf := make([]byte, typicalEntryBytes)
	size := writeStacks(buf, false)
	self, _ := parseGoroutine(string(buf[:size]))
	b.id.Store(self.bubble)

	_, hasLabel := self.labels[RunLabel]
	if self.bubble == "" || !hasLabel {
		b.noteUnreadableDump()
	}
}

// noteUnreadableDump records that the reader has failed to understand a dump.
func (b *Bubble) noteUnreadableDump() {
	b.hasUnreadableDumps.Store(true)
	warnOfUnreadableDumps()
}

// warnOfUnreadableDumps tells the user early, since only a run that goes wrong needs a dump.
var warnOfUnreadableDumps = sync.OnceFunc(func() {
	fmt.Fprintln(os.Stderr, "labtest:", describeUnreadableDumps())
})

func describeUnreadableDumps() contract.Message {
	return contract.Say("The kit can't read the goroutine dumps of %s, so it can't check what a "+
		"goroutine waits for, or whether it has leaked. That is not the fault of the code under "+
		"test. Use a version of Go that the README names.", runtime.Version())
}

// labelTracebacks makes the runtime include the labels of goroutines in tracebacks. The output of
// a fatal panic then identifies the run that panicked. Any test may change GODEBUG, so calling
// this once is not enough.
func labelTracebacks() {
	const setting = "tracebacklabels=1" // The last setting of a name counts.
	settings := os.Getenv("GODEBUG")
	if !strings.HasSuffix(settings, setting) {
		os.Setenv("GODEBUG", strings.TrimPrefix(settings+","+setting, ","))
	}
}
