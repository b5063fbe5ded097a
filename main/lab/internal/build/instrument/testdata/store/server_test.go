package store

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
)

// A log commits what it has got every 50 ms, in one batch.
type log struct {
	*Server
	applyCh  chan Msg
	batch    []func()
	index    int
	held     bool
	snapshot []byte
}

func (l *log) Start(op Args) int {
	l.index++
	m := Msg{CommandValid: true, CommandIndex: l.index, Command: op}
	l.batch = append(l.batch, func() { l.applyCh <- m })
	return l.index
}

func (l *log) Submit(op Args) Reply {
	done := make(chan Reply, 1)
	l.batch = append(l.batch, func() { done <- l.DoOp(op) })
	defer time.Sleep(time.Microsecond) // until the whole batch has run
	return <-done
}

func (l *log) Snapshot(state []byte) { l.snapshot = state }

type world struct {
	*sim.World
	logs   map[string]*log
	method string
}

func (w world) do(client string, args Args, others ...string) {
	ck := Clerk{Method: "Server." + w.method}
	for _, to := range append([]string{"g1/0"}, others...) {
		ck.Ends = append(ck.Ends, w.Dial(client, to))
	}
	ck.Do(args)
}

// begin lets a client do an operation 10 ms from now.
func (w world) begin(client string, args Args, others ...string) {
	w.Go(client, func(a *sim.Actor) {
		a.Sleep(10 * time.Millisecond)
		w.do(client, args, others...)
	})
}

func (w world) on(machine string, f func(*log)) {
	go func() {
		w.Machine(machine).Process().Enter()
		f(w.logs[machine])
	}()
	w.Sleep(time.Millisecond)
}

func (w world) stall() {
	w.Sleep(4 * time.Second)
	w.Violate("liveness", "", "stuck")
}

// expect compares the quotes of a scenario's failure, without places, times and most remarks.
func expect(t *testing.T, method, want string, scenario func(world)) {
	t.Helper()
	config := sim.Config{Limit: time.Hour, Patience: time.Minute, MayLeak: true,
		Shown: func(sim.Event) {}}
	o := sim.Run(t, config, func(s *sim.World) {
		w := world{s, map[string]*log{}, method}
		for _, name := range []string{"g1/0", "g1/1", "g2/0"} {
			w.AddMachine(name, func(p *sim.Process) func() {
				l := &log{applyCh: make(chan Msg)}
				l.Server, w.logs[name] = Start(l, l.applyCh), l
				p.Serve(l.Server)
				go func() {
					for ; p.Alive(); time.Sleep(50 * time.Millisecond) {
						for ; len(l.batch) > 0 && !l.held; l.batch = l.batch[1:] {
							l.batch[0]()
						}
					}
				}()
				return nil
			}).Start()
		}
		scenario(w)
		w.Violate("safety", "", "wrong")
	})
	got := ""
	for _, q := range o.Violation.Failure.Code {
		got += "\n" + q.Heading.String()
		for _, l := range q.Lines {
			got += "\n  " + l.Code
		}
	}
	got = regexp.MustCompile(`, at [\d.]+s|[\d.]+s  `).ReplaceAllString(got, "")
	require.Equal(t, strings.ReplaceAll(want, "\t", ""), got)
}

var get = Args{Op: "Get", Key: "k", Shard: 1}

func write(op, key, value string) Args { return Args{Op: op, Key: key, Value: value, Shard: 1} }

// Another key was written later, and another operation ends the batch.
func TestAReplyLeadsToItsExecutionAndToTheWriteOfItsKey(t *testing.T) {
	for _, method := range []string{"ByChannel", "ByCond", "ByLibrary", "ByCallback",
		"ByCapture", "ByMethod"} {
		expect(t, method, `
			g1/0 wrote Data:
			  s.Data[op.Key] = op.Value
			g1/0 handled `+method+` of client/0:
			  return Reply{"OK", s.Data[op.Key]}
			  if s.Frozen {
			client/0 took the reply of g1/0 to `+method+`:
			  if ok && reply.Err == "OK" {`, func(w world) {
			w.do("client/0", write("Put", "k", "a"))
			w.do("client/0", write("Append", "other", "b"))
			w.begin("client/1", write("Append", "other", "c"))
			w.do("client/0", get)
		})
	}
}

func TestALostWriteLeadsToTheRestore(t *testing.T) {
	expect(t, "ByChannel", `
		g1/0 wrote shards:
		  kv.shards = shards
		  kv.restore(m.Snapshot)
		  kv.lib.Snapshot(snapshot)
		  snapshot, _ := json.Marshal(kv.shards)
		g1/0 handled ByChannel of client/0:
		  s.Data[op.Key] = op.Value
		g1/0 handled ByChannel of client/0:
		  return Reply{"OK", s.Data[op.Key]}`, func(w world) {
		w.on("g1/0", (*log).Save)
		w.do("client/0", write("Put", "k", "a"))
		w.on("g1/0", func(l *log) { l.applyCh <- Msg{Snapshot: l.snapshot} })
		w.do("client/0", get)
	})
}

func TestALostWriteLeadsToARestoreThatSkippedItsKey(t *testing.T) {
	expect(t, "ByChannel", `
		g1/0 ran:
		  if len(snapshot) == 0 {
		  kv.lib.Snapshot(snapshot)
		  snapshot, _ := json.Marshal(kv.shards)
		g1/0 handled ByChannel of client/0:
		  return Reply{"OK", s.Data[op.Key]}
		  if s.Frozen {
		g1/1 handled ByChannel of client/1:
		  s.Data[op.Key] = op.Value
		g1/0 stopped waiting for ByChannel of client/0:
		  case *reply = <-done:
		  done <- result
		  if done, ok := kv.waiting[m.CommandIndex]; ok {`, func(w world) {
		ck := Clerk{Method: "Server.ByChannel",
			Ends: []*labrpc.ClientEnd{w.Dial("client/1", "g1/1")}}
		ck.Do(write("Put", "k", "a"))
		w.on("g1/1", (*log).Save)
		w.on("g1/0", func(l *log) { l.applyCh <- Msg{} })
		w.do("client/0", get)
	})
}

func TestARestartAfterALostWriteIsTold(t *testing.T) {
	expect(t, "ByChannel", `
		g1/0 has restarted or got a snapshot since the missing write
		g1/0 wrote Data:
		  kv.shards[i].Data = map[string]string{}
		g1/0 handled ByChannel of client/0:
		  s.Data[op.Key] = op.Value
		g1/0 handled ByChannel of client/0:
		  return Reply{"OK", s.Data[op.Key]}`, func(w world) {
		w.do("client/0", write("Put", "k", "a"))
		w.Machine("g1/0").Crash(disk.Keep)
		w.Machine("g1/0").Start()
		w.do("client/0", get)
	})
}

func TestARepeatedWriteLeadsToItsSecondExecution(t *testing.T) {
	expect(t, "ByChannel", `
		g1/0 handled ByChannel of client/1:
		  s.Data[op.Key] += op.Value
		  if op.Seq >= kv.last {
		  if s.Frozen {
		  kv.last = op.Seq`, func(w world) {
		replies := 0
		w.Net().Hook(func(m *labrpc.Message) (v labrpc.Verdict) {
			if m.Reply {
				replies++
			}
			return labrpc.Verdict{Drop: m.Reply && replies == 1}
		})
		w.do("client/1", write("Append", "k", "a"))
		w.do("client/2", write("Append", "k", "b"))
		w.do("client/0", get)
	})
}

func TestAWriteThatTwoGroupsHaveExecutedIsTold(t *testing.T) {
	expect(t, "ByChannel", `
		g1/0, of another group, had executed an earlier try
		g2/0 handled ByChannel of client/1:
		  s.Data[op.Key] += op.Value
		  kv.last = op.Seq
		  if op.Seq >= kv.last {
		  if s.Frozen {`, func(w world) {
		w.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
			return labrpc.Verdict{Drop: m.Reply && (m.From == "g1/0" || m.To == "g1/0")}
		})
		w.logs["g2/0"].shards[1].Data["k"] = "a" // as if the shard had moved between the tries
		w.do("client/1", write("Append", "k", "a"), "g2/0")
		w.do("client/0", get, "g2/0")
	})
}

// Another shard's state was written later.
func TestARefusalLeadsToTheStateOfItsShard(t *testing.T) {
	expect(t, "ByChannel", `
		client/0, in Do for 3.99s, has sent ByChannel at least 28 times, and last got
		  from g1/0: ErrWrongGroup
		  from g1/1: no reply (the server is down)
		g1/0 handled ByChannel of client/0:
		  return Reply{Err: "ErrWrongGroup"}
		  if s.Frozen {
		  s.Frozen = true
		client/0 sent ByChannel:
		  ok := ck.Ends[try%len(ck.Ends)].Call(ck.Method, &args, &reply)
		  if ok && reply.Err == "OK" {
		  for try := range 200 {`, func(w world) {
		w.do("client/9", Args{Op: "Freeze", Shard: 1})
		w.do("client/9", Args{Op: "Thaw", Shard: 2})
		w.Machine("g1/1").Crash(disk.Keep)
		w.begin("client/0", get, "g1/1")
		w.stall()
	})
}

func TestARefusalLeadsToAWriteThatNeverRan(t *testing.T) {
	expect(t, "InOrder", `
		client/0, in Do for 3.99s, has sent InOrder at least 40 times, and last got
		  from g1/0: ErrEarly
		g1/0 handled InOrder of client/0:
		  return "ErrEarly"
		  reply.Err = err
		  if args.Seq > kv.last+1 {
		  if op.Seq >= kv.last {
		client/0 sent InOrder:
		  ok := ck.Ends[try%len(ck.Ends)].Call(ck.Method, &args, &reply)
		  if ok && reply.Err == "OK" {
		  for try := range 200 {`, func(w world) {
		w.do("client/0", Args{Op: "Append", Key: "k", Seq: -1})
		w.begin("client/0", Args{Op: "Get", Key: "k", Seq: 2})
		w.stall()
	})
}

func TestARefusalLeadsToAPollerThatHasStopped(t *testing.T) {
	expect(t, "ByChannel", `
		client/0, in Do for 3.99s, has sent ByChannel at least 27 times, and last got
		  from g1/0: ErrWrongGroup
		g1/0 handled ByChannel of client/0:
		  return Reply{Err: "ErrWrongGroup"}
		  if s.Frozen {
		  s.Frozen = true
		client/0 sent ByChannel:
		  ok := ck.Ends[try%len(ck.Ends)].Call(ck.Method, &args, &reply)
		  if ok && reply.Err == "OK" {
		  for try := range 200 {
		g1/0 last ran this in the background:
		  <-timer.C
		  if leads {`, func(w world) {
		w.DeclareShards("g", func(string) int { return 0 })
		w.do("client/9", Args{Op: "Freeze", Shard: 1})
		w.on("g1/0", func(l *log) { l.Poll(false) })
		w.begin("client/0", get)
		w.stall()
	})
}

func TestAStandstillIsFollowedToTheNextGroup(t *testing.T) {
	expect(t, "ByChannel", `
		client/0, in Do for 3.99s, has sent ByChannel at least 27 times, and last got
		  from g1/0: ErrWrongGroup
		g1/0 has sent ByChannel at least 27 times, and last got
		  from g2/0: no reply (the server is down)
		configurations up to #3 assign shard 1 to g2 in #1, g1 in #2
		  ByChannel from client/9 to g1/0: OK
		g1/0 sent ByChannel:
		  from.Call("Server.ByChannel", &Args{Op: "Get", Shard: 1}, new(Reply))
		  for range 100 {
		g1/0 handled ByChannel of client/0:
		  return Reply{Err: "ErrWrongGroup"}
		  if s.Frozen {
		  s.Frozen = true`, func(w world) {
		assign := w.DeclareShards("g", func(string) int { return 1 })
		assign(1, []int{2, 2})
		assign(2, []int{2, 1})
		assign(3, []int{1, 1})
		w.do("client/9", Args{Op: "Freeze", Shard: 1})
		w.Machine("g2/0").Crash(disk.Keep)
		w.on("g1/0", func(l *log) { l.Pull(w.Dial("g1/0", "g2/0")) })
		w.begin("client/0", get)
		w.stall()
	})
}

// g2 waits too, but for another shard.
func TestAWaiterOffTheChainIsNotQuoted(t *testing.T) {
	expect(t, "ByChannel", `
		client/0, in Do for 3.99s, has sent ByChannel at least 27 times, and last got
		  from g1/0: ErrWrongGroup
		g1/0 handled ByChannel of client/0:
		  return Reply{Err: "ErrWrongGroup"}
		  if s.Frozen {
		client/0 sent ByChannel:
		  ok := ck.Ends[try%len(ck.Ends)].Call(ck.Method, &args, &reply)
		  for try := range 200 {
		client/9 took the reply of g1/0 to ByChannel:
		  if ok && reply.Err == "OK" {
		g1/0 handled ByChannel of client/9:
		  s.Frozen = true
		  case "Freeze":`, func(w world) {
		w.DeclareShards("g", func(string) int { return 2 })
		w.do("client/9", Args{Op: "Freeze", Shard: 2})
		w.Machine("g1/1").Crash(disk.Keep)
		w.on("g2/0", func(l *log) { l.Pull(w.Dial("g2/0", "g1/1")) })
		w.begin("client/0", Args{Op: "Get", Key: "k", Shard: 2})
		w.stall()
	})
}

func TestAHandlerWaitsForAnEntryThatIsNotCommitted(t *testing.T) {
	expect(t, "ByCond", `
		client/0, in Do for 3.99s, has sent ByCond, and got
		  from g1/0: no reply (the handler has not returned)
		the backlog of g1/0
		g1/0 has not answered ByCond of client/0, and got this far:
		  kv.cond.Wait()
		client/0 sent ByCond:
		  ok := ck.Ends[try%len(ck.Ends)].Call(ck.Method, &args, &reply)`, func(w world) {
		w.DeclareBacklog(func(server string) contract.Message {
			return contract.Verbatim("the backlog of " + server)
		})
		w.logs["g1/0"].held = true
		w.begin("client/0", get)
		w.stall()
	})
}

func TestATimeoutLeadsToABlockedApplier(t *testing.T) {
	expect(t, "ByChannel", `
		client/0, in Do for 5.04s, has sent ByChannel at least 5 times, and last got
		  from g1/0: ErrTimeout
		the applier of g1/0 has got no further:
		  done <- result
		  if done, ok := kv.waiting[m.CommandIndex]; ok {
		  return Reply{"OK", s.Data[op.Key]}
		g1/0 handled ByChannel of client/0:
		  reply.Err = "ErrTimeout"
		  case <-time.After(time.Second):
		client/0 sent ByChannel:
		  ok := ck.Ends[try%len(ck.Ends)].Call(ck.Method, &args, &reply)
		  if ok && reply.Err == "OK" {
		  for try := range 200 {`, func(w world) {
		w.logs["g1/0"].held = true
		w.begin("client/0", get)
		w.Sleep(1050 * time.Millisecond)
		w.logs["g1/0"].held = false
		w.stall()
	})
}

func TestAClientThatHasReturnedDoesNotWait(t *testing.T) {
	expect(t, "ByChannel", "", func(w world) {
		w.do("client/9", Args{Op: "Freeze", Shard: 1})
		w.do("client/0", get) // which gives up
		w.Sleep(time.Millisecond)
	})
}

func TestAnImpatientRunEndsAtAWaitingClient(t *testing.T) {
	t.Setenv(contract.ImpatientVariable, "1")
	expect(t, "ByCond", `
		client/0, in Do for 8s, has sent ByCond, and got
		  from g1/0: no reply (the handler has not returned)
		g1/0 has not answered ByCond of client/0, and got this far:
		  kv.cond.Wait()
		client/0 sent ByCond:
		  ok := ck.Ends[try%len(ck.Ends)].Call(ck.Method, &args, &reply)`, func(w world) {
		w.logs["g1/0"].held = true
		w.begin("client/0", get)
		w.Sleep(time.Minute)
	})
}

func TestAWrongAnswerShowsTheBranchThatNoOtherTook(t *testing.T) {
	expect(t, "Careless", `
		g1/0 wrote Data:
		  s.Data[op.Key] = op.Value
		g1/0 handled Careless of client/0:
		  return Reply{"OK", s.Data[op.Key]}
		  if s.Frozen {
		client/0 took the reply of g1/0 to Careless:
		  if ok && reply.Err == "OK" {
		g1/0 took another branch than for the last requests:
		  if args.Seq < 0 {`, func(w world) {
		w.do("client/0", write("Put", "k", "a"))
		w.do("client/0", Args{Op: "Get", Key: "k", Shard: 1, Seq: -1})
	})
}
