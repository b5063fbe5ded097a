package instrument

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// noted returns the line, the kind and the What of a file's conditions, writes and such.
func noted(t *testing.T, source string) (notes []string) {
	for _, m := range regexp.MustCompile(
		`Place: .*?What: "(.*?)".*Line: (\d+).*Kind: "(if|exit|write|fill|range|send)"`).
		FindAllStringSubmatch(instrumented(t, source+"\n"+declarations), -1) {
		notes = append(notes, m[2]+" "+m[3]+" "+m[1])
	}
	return notes
}

const declarations = `
type R struct {
	term, role, lines int
	entries []int; seen map[int]int; shards []map[int]int; peers []*L; own L
	n atomic.Int64; timer *time.Timer; at time.Time; queue Q
}
type L struct{ base int }
type Q []int
var global int
func (*L) String() string
func (*R) Handle(*Args, *Reply) {}
func (q *Q) push(n int) { *q = append(*q, n) }
func put(m map[int]int) { m[1] = 1 }
func look(m map[int]int) { m = nil }`

func TestEveryWayToWriteAField(t *testing.T) {
	for code, want := range map[string]string{
		"r.term = 1": "term", "r.term += 1": "term", "r.term++": "term", "(r.term) = 1": "term",
		"r.term, r.role = 1, 2": "term role", "r.own.base = 1": "base", "global = 1": "global",
		"r.entries[0] = 1": "entries", "delete(r.seen, 1)": "seen", "clear(r.seen)": "seen",
		"copy(r.entries[1:], nil)": "entries", "sort.Ints(r.entries)": "entries",
		"maps.Copy(r.seen, nil)": "seen", "atomic.AddInt32(&r.term, 1)": "term",
		"r.n.Store(1)": "n", "r.n.Add(k)": "n", "r.timer.Reset(1)": "timer",
		"if d.Decode(&r.term) != nil { return }": "term", "json.Unmarshal(b, &r.seen)": "seen",
		"for r.term = range 3 {}": "term", "for ; ; r.term++ { g() }": "term",
		"if r.term = 1; true {}": "term", "if x {} else if r.term++; true {}": "term",
		"switch r.term = 1; {}": "term", "select { case r.term = <-c: }": "term",
		"defer delete(r.seen, 1)": "seen", "again: r.term++; goto again": "term",
		"p := &r.term; *p = 1": "term", "m := r.shards[0]; m[1] = 1": "shards",
		"for _, p := range r.peers { p.base = 1 }": "base", "put(r.seen)": "seen",
		"r.queue.push(1)": "queue", "_ = &R{term: 1}": "term", "*r = R{}": "r",

		"n := r.term; n++": "", "l := r.own; l.base = 1": "", "m := r.seen; m = nil": "",
		"look(r.seen)": "", "_ = r.at.Add(d)": "", "atomic.LoadInt32(&r.term)": "",
		"e.Encode(&r.term)": "", "next := make([]int, 3); next[0] = 1": "",
	} {
		var fields []string
		for _, n := range noted(t, "package p\nfunc (r *R) f() { "+code+" }") {
			if field, ok := strings.CutPrefix(n, "2 write "); ok {
				fields = append(fields, field)
			}
		}
		assert.Equal(t, want, strings.Join(fields, " "), code)
	}
}

func TestRepliesAreNoState(t *testing.T) {
	require.Equal(t, []string{"2 fill Value", "3 fill Err"}, noted(t, `package p
func (r *R) Get(in *rpc.Get, out *rpc.Got) { out.Value = 1 }
func set(a *rpc.Got) { a.Err = 1 }`))
}

func TestSends(t *testing.T) {
	require.Equal(t, []string{"3 send R.A", "3 send R.B", "3 send ", "3 send R.C"},
		noted(t, `package p
const b = "R.B"
func f() { e.Call("R.A", x, y); go e.Send(b, x); e.Go(m, x, y, z); c.Call(to, "R.C", x, y) }`))
}

// None of these names says what the code is for. A branch that only logs may lack a return, so its
// condition is noted.
func TestLoggingGetsNoNotes(t *testing.T) {
	want := []string{"16 if ", "17 if ", "18 if ", "21 if ", "21 write role"}
	require.Equal(t, want, noted(t, `package p
import ("fmt"; "log"; "util")
const level = 1
var chatty = os.Getenv("V") != ""
func say(text string) { if len(text) > 9 { text = text[:9] }; log.Print(text) }
func (r *R) tell(f string, a ...any) { r.lines++; if r.lines < 9 { say(fmt.Sprintf(f, a...)) } }
func (r *R) dump() { r.mu.Lock(); for _, e := range r.log { if e.ok { say(r.show()) } } }
func (r *R) sane() { if r.applied > r.commit { panic("no") } }
func (r *R) show() string {
	if r.role == 1 { return "a" }; if r.role == 2 { return "b" }; if r.role == 3 { return "c" }
	return ""
}
func (r *R) f() {
	if level == 1 { g() }
	if !chatty || util.Verbose { g() }
	if r.term > 0 { r.dump(); r.sane() } else { n := r.term; r.tell("%d", n) }
	if r.term > 1 { util.Note("term %d", r.term) }
	if r.term > 2 { /* say("") */ }
	switch r.role { case 1: say("one") }
	r.dump()
	if r.term > 3 { say("three"); r.role = 1 }
}`))
}

func TestFunctionWithTheNameOfALoggerMayAct(t *testing.T) {
	require.Equal(t, []string{"2 write entries"},
		noted(t, "package p\nfunc (r *R) log(e E) { r.entries = append(r.entries, e) }"))
}

func TestVariableNamedLogIsNoLogger(t *testing.T) {
	require.Equal(t, []string{"3 if "}, noted(t,
		"package p\nimport \"log\"\nfunc f(log *L) { if log.base > 0 { log.trim() } }"))
}

func TestConditionMayTouchItsKeyword(t *testing.T) {
	text := instrumented(t, "package p\nfunc f(a bool) bool { if(a) { g() }; return!a }")
	require.Contains(t, text, "if labstall.If(")
}

func TestErrorOfStorageIsNotedOnlyIfThereIsOne(t *testing.T) {
	for check, always := range map[string]bool{
		"if err := e.Encode(r.log); err != nil { return }": false,
		"if err != nil { panic(err) }":                     false,
		"if err := r.verify(); err != nil { return }":      true,
	} {
		text := instrumented(t, "package p\nfunc (r *R) f() {\n"+check+"\nr.n++\n}")
		if always {
			require.Contains(t, text, "labstall.If(", check)
		} else {
			require.Contains(t, text, "err != nil {labstall.Pass(", check)
		}
	}
}

func TestConditionIsQuotedWholeWithWhatItReads(t *testing.T) {
	require.Regexp(t, `Code: "if r.role == \\"//\\" && r.stale\(\) { return }".*`+
		`Reads: "role#\d+ term#\d+", Calls: "stale", On: "lines#\d+"`, instrumented(t, `package p
func (r *R) f() {
	if r.role == "//" && // why
		r.stale() { return }
	r.lines++
}
func (r *R) stale() bool { return r.term < 1 }`+declarations))
}

func TestLoopsThatDependOnTheOrderOfAMap(t *testing.T) {
	for loop, want := range map[string]bool{
		"for k := range m { keys = append(keys, k) }":                  true,
		"for k, v := range s.groups { if v > most { best = k } }":      true,
		"for k := range m { return k }":                                true,
		"for k := range m { keys = append(keys, k) }; sort.Ints(keys)": false,
		"for k, v := range m { other[k] = v; n += v }":                 false,
		"for _, k := range s.list { keys = append(keys, k) }":          false,
	} {
		notes := noted(t, "package p\ntype S struct { groups map[int]int; list []int }\n"+
			"func (s *S) f(m map[int]int) {\n"+loop+"\n}")
		if want {
			require.Contains(t, notes, "4 range ", loop)
		} else {
			require.NotContains(t, notes, "4 range ", loop)
		}
	}
}

func TestDecodingAStructWritesItsFields(t *testing.T) {
	require.Regexp(t, `Kind: "write".*On: "own#\d+ base#\d+"`,
		instrumented(t, "package p\nfunc (r *R) f() { d.Decode(&r.own) }"+declarations))
}

func TestIndicesChangeNeitherTypesNorTheOrderOfEvaluation(t *testing.T) {
	for code, wrapped := range map[string]bool{"r.seen[k] = g()": true, "delete(r.seen, k)": true,
		"r.seen[r.term] = 1": true, "r.seen[g(k)] = 1": true, "r.seen[r.term] = g()": false,
		"r.seen[r.term] = <-c": false, "r.seen[1] = 1": false, "r.seen[rpc.OK] = 1": false,
		"const n = len(r.shards[k])": false, "r.entries = append(r.entries, r.entries[k])": false,
	} {
		source := "package p\nfunc (r *R) f(k int) { " + code + " }" + declarations
		assert.Equal(t, wrapped, strings.Contains(instrumented(t, source), ".Index("), code)
	}
}

func TestValuesThatWouldBeWrongAreLeftOut(t *testing.T) {
	for body, hasValues := range map[string]bool{
		"x := s.n + 1; s.f(x); return 0": true,
		"x := s.n + 1; x = 2; return 0":  false, // Go must still refuse it.
		"s.m[n] = 1; return 0":           true,
		"s.m[len(s.m)] = 1; return 0":    false,
		"s.m[s.n] = s.next(); return 0":  false,
		"go s.next(); return s.n + 1":    true,
		"go s.next(); return 1 + s.f(n)": false,
	} {
		changed, err := Package(map[string][]byte{"p.go": []byte(`package p
type S struct { n int; m map[int]int }
func (s *S) f(n int) int { ` + body + ` }
func (s *S) next() int { s.n++; return 0 }`)}, nil, Values)
		require.NoError(t, err)
		line := strings.Split(string(changed["p.go"]), "func (s *S) f(")[1]
		line, _, _ = strings.Cut(line, "\n")
		found := strings.Contains(line, ".Wrote(") || strings.Contains(line, ".Value(")
		assert.Equal(t, hasValues, found, line)
	}
}
