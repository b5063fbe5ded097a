package instrument

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

// noted returns the line, the kind and the What of each note of a file.
func noted(t *testing.T, source string) (notes []string) {
	for _, m := range regexp.MustCompile(`Place: .*?What: "(.*?)".*Line: (\d+).*Kind: "(\w*)"`).
		FindAllStringSubmatch(instrumented(t, source), -1) {
		notes = append(notes, m[2]+" "+m[3]+" "+m[1])
	}
	return notes
}

func TestNotes(t *testing.T) {
	require.ElementsMatch(t, []string{"2  Vote", "3 write term", "4 write entries", "4 fill Yes",
		"5 write waiters", "6 call persist", "7 exit term base", "8 if applied commit",
		"8 resume Call", "9 if role", "12 exit base", "13 return "}, noted(t, `package p
func (r *R) Vote(args *A, reply *B) {
	r.term++; n := 1
	r.log.entries[n], reply.Yes = e, true
	delete(r.waiters, n)
	r.persist()
	if args.Term < r.s.term || r.last() > r.base { return }
	for r.applied >= r.commit && !r.killed() { ok := r.peer.Call() }
	switch { case r.role == leader: g() }
	if false {} else if r.term > 0 && false {} else if r.killed() {} else if p != r.me { g() }
}
func (r *R) last() int { if r.base > 0 { return 1 }; return 0 }
func (r *R) State() int { r.mu.Lock(); return r.term }`))
}

// None of these names says what the code is for.
func TestLoggingGetsNoNotes(t *testing.T) {
	require.Equal(t, []string{"21 if term", "21 write role"}, noted(t, `package p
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
	require.Equal(t, []string{"3 if base"}, noted(t,
		"package p\nimport \"log\"\nfunc f(log *L) { if log.base > 0 { log.trim() } }"))
}

func TestConditionMayTouchItsKeyword(t *testing.T) {
	text := instrumented(t, "package p\nfunc f(a bool) bool { if(a) { g() }; return!a }")
	require.Contains(t, text, "if labstall.If(")
	require.Contains(t, text, "return labstall.If(")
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

func TestRepliesAndLocalsAreNoState(t *testing.T) {
	require.ElementsMatch(t, []string{"2  Get", "2 fill Value", "3 fill Err", "5 local next",
		"6 write shards", "7 write target"}, noted(t, `package p
func (s *S) Get(in *Q, out *A) { out.Value = 1 }
func set(a *A) { a.Err = 1 }
func (s *S) f() {
	next := make([]int, 3); next[0] = 1
	shard := s.shards[0]; shard["k"] = "v"
	largest := s.groups[0]; largest.target = 1
}`))
}

func TestConditionIsQuotedWholeWithWhatItReads(t *testing.T) {
	text := instrumented(t, `package p
func (r *R) f() {
	_, ok := r.seen[id]
	if !ok { return }
	if r.a == "//" && // why
		r.stale() { return }
	r.cond.Signal()
	select { case r.kick <- 1: default: }
	<-r.kick
}
func (r *R) stale() bool { return r.applied < r.commit }`)
	for _, want := range []string{
		`What: "seen".*Origin: "_, ok := r.seen\[id\]"`,
		`What: "a applied commit".*Code: "if r.a == \\"//\\" && r.stale\(\) { return }".*` +
			`Until: 6, Calls: "stale"`,
		`Line: 7.*Kind: "signal".*On: "cond"`,
		`Line: 8.*Kind: "signal".*On: "kick"`,
		`Line: 9.*Kind: "wait".*On: "kick"`,
		`Line: 11.*Kind: "verdict", Helper: true`,
	} {
		require.Regexp(t, want, text)
	}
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
