package quote

import (
	"fmt"
	"reflect"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

var (
	wrongAnswer = Failure{Kind: contract.Safety}
	standstill  = Failure{Kind: contract.Liveness}
)

func TestPanicRule(t *testing.T) {
	r := newRun()
	r.start("raft/0", "truncate").do(stalls.Write, "rf.log = rf.log[:prev]", writes("log#1"))
	g := r.start("raft/0", "apply")
	const code = "entry := rf.log[i]"
	g.do(stalls.Enter, code, reads("log#1"))

	r.expect(t, g.panicAt(code), "panic", `
		panic:
		  entry := rf.log[i]
		  rf.log = rf.log[:prev] // last write to log, in truncate`)
}

func TestUnsavedVoteQuotesNoWriteToAnotherField(t *testing.T) {
	r := newRun()
	r.start("raft/1", "start").do(stalls.Write, "rf.log = longer", writes("log#1"))
	c, h := r.call("raft/0", "raft/1", "Vote")
	h.test("if args.Last >= len(rf.log) {", true, reads("log#1"))
	h.do(stalls.Write, "rf.votedFor = id", writes("votedFor#2"), reads("log#1"))

	f := Failure{Server: "raft/1", Method: c.event.Method, Act: fields("voted")}
	require.Contains(t, fmt.Sprint(Lines(r.steps, f)), "rf.log = longer")
	f.Save = true
	require.NotContains(t, fmt.Sprint(Lines(r.steps, f)), "rf.log = longer")
}

func TestReplyIsSummarizedInWholeFields(t *testing.T) {
	type reply struct {
		Kind          int
		Rows          []int
		Name, Comment string
	}
	c := &call{reply: &labrpc.Event{}}
	j := newJournal(nil)
	j.bodies[c.reply] = reflect.ValueOf(reply{Kind: 2, Name: "a", Comment: "it does not fit"})
	require.Equal(t, `Kind=2 Rows={} Name="a" …`, j.summarizeReply(c).String())
}

func TestLongFirstWordIsCutBetweenCharacters(t *testing.T) {
	require.Equal(t, "不是领导者", joinWithin([]string{"不是领导者"}, 5))
	require.Equal(t, "不是…", joinWithin([]string{"不是领导者"}, 2))
}

func TestRequestRule(t *testing.T) {
	r := newRun()
	r.start("raft/0", "stepDown").do(stalls.Write, "rf.term = reply.Term", writes("term#1"))
	g := r.start("raft/0", "replicate")
	g.do(stalls.Local, "args.Term = rf.term", what("Term"), writes("args@2.Term"), reads("term#1"))
	g.do(stalls.Send, "peer.Call(args)", what("Append"), reads("args@2"))
	c, _ := r.call("raft/0", "raft/1", "Append")

	r.expect(t, Failure{SentRequest: &c.event, Act: fields("(?i)term")}, "request", `
		raft/0 sent Append:
		  args.Term = rf.term // in replicate
		  peer.Call(args)
		  rf.term = reply.Term // last write to term, in stepDown`)
}

func TestHandlerRule(t *testing.T) {
	r := newRun()
	c, h := r.call("raft/0", "raft/1", "Vote")
	h.test("if args.Last >= len(rf.log) {", true)
	h.do(stalls.Fill, "reply.Granted = true")
	c.reply(message{})
	_, later := r.call("raft/0", "raft/1", "Append")
	later.do(stalls.Fill, "reply.Success = true")

	r.expect(t, Failure{Server: "raft/1", Method: "Vote"}, "handler", `
		raft/1 handled Vote of raft/0:
		  reply.Granted = true // in Vote
		  if args.Last >= len(rf.log) { // true`)
}

func TestHandlerRuleBeginsAtTheVerdict(t *testing.T) {
	r := newRun()
	c, h := r.call("raft/0", "raft/1", "Vote")
	h.do(stalls.Fill, "reply.Granted = true", copies)
	h.do(stalls.Fill, "reply.Term = rf.term", copies, reads("term#1"))
	c.reply(message{})

	r.expect(t, Failure{Server: "raft/1", Method: "Vote"}, "handler", `
		raft/1 handled Vote of raft/0:
		  reply.Granted = true // in Vote`)
}

func TestItemRuleQuotesTheCheckOfAFalsifiedField(t *testing.T) {
	r := newRun()
	g := r.start("pow/0", "valid")
	g.test("if b.Reward < due {", false)
	g.test("if b.Height != i {", false)
	g.enter("adopt")
	g.do(stalls.Write, "n.chain = chain", writes("chain#1"))

	r.expect(t, Failure{Act: fields("chain"), Item: regexp.MustCompile("Reward")}, "item", `
		pow/0 ran this when it wrote chain:
		  if b.Reward < due { // false, in valid
		pow/0 wrote chain:
		  n.chain = chain // in adopt`)
}

func TestItemRuleIgnoresWhatRanAfterALoss(t *testing.T) {
	r := newRun()
	g := r.start("pow/0", "adopt")
	g.test("if valid(chain) {", true)
	g.do(stalls.Write, "n.chain = chain", writes("chain#1"))
	g.do(stalls.Write, "n.pool = unspent(n.pool)", writes("pool#2"))
	f := Failure{Kind: contract.Liveness, Act: fields("chain"), Item: regexp.MustCompile("pool"),
		Until: r.now}
	r.sleep(time.Minute)
	miner := r.start("pow/0", "mine")
	miner.do(stalls.Write, "n.chain = append(n.chain, blockOf(n.pool))", writes("chain#1"))

	r.expect(t, f, "item", `
		pow/0 ran this when it wrote chain:
		  n.pool = unspent(n.pool) // in adopt
		pow/0 wrote chain:
		  n.chain = chain // in adopt`)
}

func TestStuckClientRule(t *testing.T) {
	r := newRun()
	r.start("g1/0", "freeze").do(stalls.Write, "kv.frozen = true", writes("frozen#1"))
	clerk := r.start("client/0", "Fetch")
	clerk.next.Op = &stalls.Operation{Func: "Fetch", At: r.now}
	for range 3 {
		clerk.do(stalls.Send, "server.Call(args)", what("Get"))
		c, h := r.call("client/0", "g1/0", "Get")
		h.test("if kv.frozen {", true, reads("frozen#1"))
		h.do(stalls.Fill, "reply.Err = ErrWrongGroup")
		c.reply(message{Err: "ErrWrongGroup"})
		clerk.test("if reply.Err == OK {", false)
		r.sleep(time.Second)
	}

	r.expect(t, standstill, "stuck client", `
		client/0, in Fetch for 3s, has sent Get at least 3 times, and last got
		  from g1/0: ErrWrongGroup
		g1/0 handled Get of client/0:
		  reply.Err = ErrWrongGroup // in Get
		  if kv.frozen { // true
		  kv.frozen = true // last write to frozen, in freeze
		client/0 sent Get:
		  server.Call(args) // in Fetch
		  if reply.Err == OK { // false`)
}

func TestNoProgressRuleQuotesARepeatedCall(t *testing.T) {
	r := newRun()
	leader := r.start("raft/0", "replicate")
	for range 3 {
		c, h := r.call("raft/0", "raft/1", "Append")
		h.do(stalls.Fill, "reply.Success = false")
		c.reply(message{})
		leader.test("if reply.Success {", false)
		r.sleep(time.Second)
	}

	r.expect(t, standstill, "no progress", `
		raft/0 has got the same reply from raft/1 to the same Append at least 3 times.
		raft/0 took the reply of raft/1 to Append:
		  if reply.Success { // false, in replicate
		raft/1 handled Append of raft/0:
		  reply.Success = false // in Append`)
}

func TestOutputRule(t *testing.T) {
	r := newRun()
	r.start("raft/0", "install").do(stalls.Write, "rf.applied = index", writes("applied#1"))
	g := r.start("raft/0", "apply")
	g.do(stalls.Wait, "applyCh <- rf.log[rf.applied]", reads("applied#1"), channel(1), isTrue)

	r.expect(t, Failure{Act: Act{Channel: true}}, "output", `
		raft/0 sent on a channel:
		  applyCh <- rf.log[rf.applied] // in apply
		  rf.applied = index // last write to applied, in install`)
}

func TestFieldRuleQuotesTheServerThatTheCheckNames(t *testing.T) {
	r := newRun()
	g := r.start("raft/0", "onReply")
	g.test("if reply.Term != rf.term {", true)
	g.do(stalls.Write, "rf.term = reply.Term", writes("term#1"))
	g.do(stalls.Write, "rf.role = follower", writes("role#2"))
	r.start("raft/1", "campaign").do(stalls.Write, "rf.term++", writes("term#1"))

	r.expect(t, Failure{Act: fields("term"), Description: contract.Say("%s", "raft/0")}, "field", `
		raft/0 wrote term:
		  rf.term = reply.Term // in onReply
		  if reply.Term != rf.term { // true`)
}

func TestCrashRule(t *testing.T) {
	crashIn := func(secondSave string) *run {
		r := newRun()
		g := r.start("kv/0", "trim")
		g.do(stalls.Enter, "disk.SaveLog(log)", saves)
		g.do(stalls.Enter, secondSave, saves, crashes)
		r.restart("kv/0", "restore").do(stalls.Write, "kv.data = decode(b)", writes("data#1"))
		return r
	}

	crashIn("disk.SaveSnapshot(b)").expect(t, Failure{Act: fields("data")}, "field, crash", `
		kv/0 was crashed while it saved in two steps:
		  disk.SaveSnapshot(b) // in trim
		  disk.SaveLog(log) // the write before
		kv/0 wrote data:
		  kv.data = decode(b) // in restore
		  disk.SaveSnapshot(b) // the last save before the restart, in trim`)
	crashIn("disk.SaveLog(log)").expect(t, Failure{Act: fields("data")}, "field", `
		kv/0 wrote data:
		  kv.data = decode(b) // in restore
		  disk.SaveLog(log) // the last save before the restart, in trim`)
}

// The course's Persister is not instrumented, but its function clone is.
func TestCrashRuleLooksPastThePersister(t *testing.T) {
	r := newRun()
	g := r.start("kv/0", "trim")
	g.do(stalls.Enter, "ps.SaveStateAndSnapshot(a, b)", calls("SaveStateAndSnapshot"))
	g.enter("clone")
	g.do(stalls.Return, "return x", saves, crashes)
	g.fn = "trim"
	g.do(stalls.Enter, "ps.SaveRaftState(a)", saves)
	r.restart("kv/0", "restore").do(stalls.Write, "kv.data = decode(b)", writes("data#1"))

	q, rules := r.explain(r.steps, Failure{Act: fields("data")})
	require.Equal(t, []string{"field"}, rules, "the first write has saved everything")
	crash := q.last(func(s step) bool { return s.CrashedInWrite })
	require.Equal(t, "ps.SaveStateAndSnapshot(a, b)", q.savingStatement(crash).Code)

	lone := r.start("kv/1", "clone")
	lone.do(stalls.Return, "return y")
	q, _ = r.explain(r.steps, Failure{Act: fields("data")})
	require.True(t, q.savingStatement(q.at(q.end()-1)).exists(), "without an earlier step")
}

func TestAnswerRuleFollowsALostWriteToItsOverwrite(t *testing.T) {
	r := newRun()
	applier := r.start("g1/0", "apply")
	operate := func(method string, request message, execute func()) {
		clerk := r.start("client/0", "Do")
		op := &stalls.Operation{BeginSeq: clerk.next.Prev}
		clerk.next.Op = op
		c := r.deliver(labrpc.Event{From: "client/0", To: "g1/0", Method: method}, request)
		h := r.start("g1/0", method)
		done := channel(h.next.Task)
		h.do(stalls.Wait, "*reply = <-done", done)
		r.sleep(time.Millisecond)
		applier.do(stalls.Resume, "for m := range applyCh {", reads("m@2.CommandValid"))
		execute()
		applier.do(stalls.Wait, "done <- value", reads("value@3"), done, isTrue)
		applier.do(stalls.Resume, "done <- value")
		h.do(stalls.Resume, "*reply = <-done")
		h.do(stalls.Fill, "*reply = <-done")
		c.reply(message{})
		clerk.do(stalls.Return, "return")
		op.EndSeq = clerk.next.Prev
	}
	operate("Put", message{Key: "k", Value: "a"}, func() {
		applier.do(stalls.Write, "kv.data[key] = op.Value", writes("data#1"), withKey("k"))
	})
	r.start("g1/0", "restore").do(stalls.Write, "kv.data = old", writes("data#1"))
	r.start("g1/0", "drop").do(stalls.Write, "delete(kv.data, key)", writes("data#1"),
		withKey("x"))
	operate("Get", message{Key: "k"}, func() {
		applier.do(stalls.Local, "value = kv.data[key]", writes("value@3"), reads("data#1"),
			withKey("k"))
	})

	r.expect(t, wrongAnswer, "answer", `
		g1/0 wrote data:
		  kv.data = old // in restore
		g1/0 handled Put of client/0:
		  kv.data[key] = op.Value // in apply
		g1/0 handled Get of client/0:
		  value = kv.data[key] // in apply`)
}

func TestAnswerRuleFollowsACallback(t *testing.T) {
	r := newRun()
	applier := r.start("kv/0", "apply")
	applier.do(stalls.Write, "kv.total -= n", writes("total#1"))
	c, h := r.call("client/0", "kv/0", "Sum")
	h.do(stalls.Wait, "<-done", channel(1))
	r.sleep(time.Millisecond)
	applier.do(stalls.Resume, "for m := range applyCh {", reads("m@2.CommandValid"))
	applier.do(stalls.Local, "sum := kv.total", writes("sum@3"), reads("total#1"))
	applier.do(stalls.Enter, "answer(sum)", reads("sum@3"), calls(stalls.FuncValue))
	applier.enterClosure("Sum", "answer = func(n int) {", writes("n@4"))
	applier.do(stalls.Fill, "reply.Sum = n", reads("n@4"), copies)
	applier.do(stalls.Enter, "close(done)", channel(1), isTrue)
	h.do(stalls.Resume, "<-done")
	c.reply(message{})

	r.expect(t, wrongAnswer, "answer", `
		kv/0 wrote total:
		  kv.total -= n // in apply
		kv/0 handled Sum of client/0:
		  sum := kv.total // in apply`)
}

func TestAnswerRuleKeepsPostedClosuresApart(t *testing.T) {
	r := newRun()
	loop := r.start("a", "run")
	for _, isWrite := range []bool{true, false} {
		r.sleep(time.Second)
		c, h := r.call("client/0", "a", "Do")
		h.do(stalls.Enter, "loop.Post(func() {", calls("Post"), body(100), copies)
		loop.enterClosure("Do", "loop.Post(func() {")
		loop.test("if op.IsWrite {", isWrite)
		if isWrite {
			loop.test("if op.Value > 0 {", true)
		}
		loop.do(stalls.Local, "result = s.value", writes("result&1"), copies)
		h.do(stalls.Fill, "*reply = result", reads("result&1"))
		c.reply(message{})
	}

	r.expect(t, wrongAnswer, "answer", `
		a handled Do of client/0:
		  *reply = result // in Do
		  result = s.value
		  if op.IsWrite { // false`)
}

func TestAnswerRuleSaysWhereTheTrailEnds(t *testing.T) {
	r := newRun()
	r.start("kv/0", "DoOp")
	c, h := r.call("client/0", "kv/0", "Get")
	h.test("if isLeader {", true)
	h.do(stalls.Enter, "library.Answer(reply)")
	r.sleep(time.Millisecond)
	c.reply(message{})

	r.expect(t, wrongAnswer, "answer", `
		lab cannot tell which line made the reply of kv/0 to Get. The trail ends here:
		  library.Answer(reply) // in Get`)
}

func TestAFunctionThatChangedNothingIsNotQuoted(t *testing.T) {
	r := newRun()
	r.start("kv/0", "tick").test("if kv.isIdle {", true)

	r.expect(t, Failure{Kind: contract.Safety, Server: "kv/0"}, "", "")
}

func TestAValueThatNothingWroteLeadsToTheSkippedWrite(t *testing.T) {
	r := newRun()
	boot := r.start("box/a", "Open")
	boot.next.InBoot = true
	boot.do(stalls.Write, "b.rows = make([]int, n)", writes("rows#1"))
	r.start("box/a", "Add").test("if n > b.limit {", false, writes("rows#1"))
	c, h := r.call("client/0", "box/a", "Count")
	h.do(stalls.Fill, "reply.N = len(b.rows)", reads("rows#1"))
	c.reply(message{})

	r.expect(t, wrongAnswer, "answer", `
		box/a handled Count of client/0:
		  reply.N = len(b.rows) // in Count
		  if n > b.limit { // false, in Add
		  b.rows = make([]int, n) // last write to rows, in Open`)
}

func TestPanicRuleSkipsDeferredCalls(t *testing.T) {
	r := newRun()
	g := r.start("raft/0", "apply")
	g.do(stalls.Enter, "defer unlock()")
	g.do(stalls.Local, "i := next - 1", writes("i@1"))
	const code = "entry := rf.log[i]"
	g.do(stalls.Enter, code, reads("i@1"))
	g.do(stalls.Enter, "defer unlock()")

	r.expect(t, g.panicAt(code), "panic", `
		panic:
		  entry := rf.log[i]
		  i := next - 1`)
}
