package bubble

import (
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/traceback"
)

// A goroutine is what a traceback says about one.
type goroutine struct {
	id     string
	state  string // such as "chan receive"
	bubble string // such as "synctest bubble 2", "" outside of bubbles
	rests  bool   // it is durably blocked: on something of its bubble
	stack  string // the calls, innermost first
	text   string // the whole entry

	run, actor, process string // to which it belongs, by its labels; "" if to none
}

// maxTraceback bounds the traceback that goroutines reads, in bytes.
var maxTraceback = 1 << 26

// goroutines returns all goroutines of the process, the caller first. With tens of thousands the
// list may be incomplete. The process stops while the runtime writes the traceback.
func goroutines() (all []goroutine, complete bool) {
	buf := make([]byte, min(max(1<<20, runtime.NumGoroutine()<<11), maxTraceback))
	for {
		n := runtime.Stack(buf, true)
		complete = n < len(buf)
		if complete || len(buf) >= maxTraceback {
			buf = buf[:n]
			break
		}
		buf = make([]byte, 2*len(buf))
	}
	for text := range strings.SplitSeq(strings.TrimSpace(string(buf)), "\n\n") {
		if g, ok := parseGoroutine(text); ok {
			all = append(all, g)
		}
	}
	return all, complete
}

// parseGoroutine parses an entry that begins with "goroutine 7 gp=0x… [sleep (durable),
// 2 minutes, synctest bubble 1 labels:{…}]:". The watch reads thousands of them again and again,
// for which a regular expression takes a hundred times as long.
func parseGoroutine(text string) (g goroutine, ok bool) {
	head, stack, _ := strings.Cut(text, "\n")
	head, isHead := strings.CutPrefix(head, "goroutine ")
	id, rest, _ := strings.Cut(head, " ")
	_, rest, _ = strings.Cut(rest, "[")
	rest, ok = strings.CutSuffix(rest, "]:")
	if !isHead || !ok {
		return g, false
	}
	rest, labels, _ := strings.Cut(rest, " labels:{")
	state, rest, _ := strings.Cut(rest, ", ")
	g = goroutine{id: id, stack: stack, text: text}
	g.state, g.rests = strings.CutSuffix(state, " (durable)")
	for field := range strings.SplitSeq(rest, ", ") {
		if strings.HasPrefix(field, "synctest bubble ") {
			g.bubble = field
		}
	}
	if labels != "" {
		g.run = labelIn(labels, "lab")
		g.actor, g.process = labelIn(labels, "actor"), labelIn(labels, "process")
	}
	return g, true
}

// labelIn returns the value of a label in a traceback's list of labels, "" if it is missing.
func labelIn(labels, name string) string {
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

// A frame is one call in a traceback.
type frame struct {
	function string   // with the package's path
	args     []string // the pointers among them
	at       string   // file:line
}

var framePtr = regexp.MustCompile(`0x[0-9a-f]{8,}`)

// frames returns g's calls, innermost first.
func (g *goroutine) frames() (calls []frame) {
	lines := strings.Split(g.stack, "\n")
	for i := 0; i+1 < len(lines); i += 2 {
		f, ok := traceback.Parse(lines[i], lines[i+1])
		if !ok || f.Creates {
			break
		}
		calls = append(calls, frame{f.Function, framePtr.FindAllString(f.Args, -1), f.Place})
	}
	return calls
}

// harness matches calls in the kit, and in the course's network and tester, which clients of the
// labs since 2025 call their servers through.
var harness = regexp.MustCompile(`^6\.824/(labrpc|raft/rafttest/adapt)\b|/(labrpc|tester1)\.`)

// suite matches calls in one of our suites, such as kvtest.
var suite = regexp.MustCompile(`^6\.(824|5840)/[\w/]*[a-z]test\.`)

// ours reports whether f is a call in a dependency or the harness, not in the code under test.
func (f *frame) ours() bool {
	if harness.MatchString(f.function) {
		return !strings.Contains(f.at, "_test.go:")
	}
	return traceback.Frame{Function: f.function, Place: f.at}.InDependency()
}

// Panicked returns the calls of the code under test in a traceback that was taken after a panic.
// It leaves out those that caught the panic, and those by which the harness called the code.
func Panicked(stack string) string {
	if lines, _ := sincePanic(stack); lines != nil {
		return strings.Join(lines, "\n")
	}
	return stack
}

// sincePanic returns the lines of [Panicked], and its calls in the code under test. It returns nil
// if there are none.
func sincePanic(stack string) ([]string, []frame) {
	lines := strings.Split(strings.TrimSpace(stack), "\n")
	panics := func(line string) bool { return strings.HasPrefix(line, "panic(") }
	from := slices.IndexFunc(lines, panics) + 2
	if from < 2 || from > len(lines) {
		return nil, nil
	}
	g := goroutine{stack: strings.Join(lines[from:], "\n")}
	frames := g.frames()
	begin := slices.IndexFunc(frames, func(f frame) bool { return !f.ours() })
	if begin < 0 {
		return nil, nil
	}
	end := begin + 1
	inSuite := suite.MatchString(frames[begin].function)
	for end < len(frames) && !harness.MatchString(frames[end].function) &&
		(inSuite || !suite.MatchString(frames[end].function)) {
		end++
	}
	for end > begin+1 && strings.HasPrefix(frames[end-1].function, "reflect.") {
		end--
	}
	return lines[from : from+2*end],
		slices.DeleteFunc(frames[:end], func(f frame) bool { return f.ours() })
}

// caller returns the innermost call in the code under test.
func (g *goroutine) caller() (frame, bool) {
	frames := g.frames()
	if i := slices.IndexFunc(frames, func(f frame) bool { return !f.ours() }); i >= 0 {
		return frames[i], true
	}
	return frame{}, false
}

// whose names g's owner, at the beginning of a sentence.
func (g *goroutine) whose() contract.Message {
	if g.actor != "" {
		return contract.Say("%q", g.actor)
	}
	if strings.Contains(g.stack, "6.824/labrpc.(*Network).serve(") {
		return contract.Say("An RPC handler (goroutine %s)", g.id)
	}
	if g.process != "" {
		return contract.Say("The process %s", g.process)
	}
	return contract.Say("Goroutine %s", g.id)
}

// place returns where in the code under test g is.
func (g *goroutine) place() contract.Message {
	f, ok := g.caller()
	if !ok {
		return contract.Say("the kit")
	}
	return contract.Verbatim(f.place())
}

func (f *frame) place() string { return fmt.Sprintf("%s (%s)", f.name(), f.at) }

// name returns the function without the package's path.
func (f *frame) name() string { return f.function[strings.LastIndexByte(f.function, '/')+1:] }

// waitsIn returns the function that the code under test called and g waits in.
func (g *goroutine) waitsIn() contract.Message {
	inner := contract.Say("a statement of its own")
	for _, f := range g.frames() {
		if !f.ours() {
			break
		}
		inner = contract.Verbatim(f.name())
	}
	return inner
}

// currentBubble returns the name of the caller's bubble, as tracebacks show it.
func currentBubble() string {
	var buf [4 << 10]byte
	g, _ := parseGoroutine(string(buf[:runtime.Stack(buf[:], false)]))
	return g.bubble
}
