package shardkv

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/kvraft/store"
	"6.824/labrpc"
	"6.824/raft"
	"6.824/raft/rsm/service"
	"6.824/shardctrler"
)

// rig has the servers of group 2 in virtual time, between stubs of the controller and of the
// groups 1 and 3. The servers replicate their log, but do nothing on their own: a test calls
// their methods, or starts the goroutine that it is about.
type rig struct {
	*testing.T
	net          *labrpc.Network
	servers      []*ShardKV
	kv, follower *ShardKV // the first leader, and another server if there is one

	// The state of the controller.
	configs   []shardctrler.Config
	standings map[int]shardctrler.Standing
	claimed   bool             // no other cluster may take the place of group 2
	forked    bool             // the controller has another history than the group
	moved     map[int][]string // the servers of groups that are not where configs has them

	// refuse, if set, decides whether a stub refuses a request. It may block.
	refuse func(request string) service.Refusal
	// install and serve answer the requests that the stubs of groups do not refuse.
	install func(*installArgs) installReply
	serve   func() result

	requests []stubRequest
	logs     chan string
	dialed   atomic.Int64 // calls of Config.Raft.Dial
}

type stubRequest struct {
	what string
	at   time.Time
}

const (
	rigCtrler   = 7    // the ID of the controller
	rigMaxEntry = 2000 // bytes
)

// withRig calls f with a rig whose group has n servers.
func withRig(t *testing.T, n int, f func(*rig)) {
	synctest.Test(t, func(t *testing.T) {
		r := &rig{T: t, net: labrpc.NewNetwork(labrpc.Options{Seed: 1, Settle: synctest.Wait}),
			configs: []shardctrler.Config{{}}, standings: map[int]shardctrler.Standing{},
			logs: make(chan string, 1000)}
		r.net.SetDefault(labrpc.Conditions{Delay: labrpc.Constant(time.Microsecond)})
		d := &deployment{net: r.net}
		t.Cleanup(func() {
			d.kill()
			time.Sleep(time.Minute) // lets all goroutines end
		})
		r.addStubs()
		for me, name := range serversOf(2)[:n] {
			kv := StartServer(d.dialAll(name, 2)[:n], me, raft.MakePersister(), -1, 2,
				d.dialAll(name, ctrler)[:1], d.dialer(name), r.configure)
			d.serve(name, kv, kv.rf)
			r.servers = append(r.servers, kv)
		}
		for n > 0 && !slices.ContainsFunc(r.servers, (*ShardKV).leads) {
			r.sleep(100 * time.Millisecond)
		}
		for _, kv := range r.servers {
			r.idle(kv)
		}
		r.change(func(*guardedMachine) {}) // the first commit fixes the cluster's ID
		r.asked()
		f(r)
	})
}

func (r *rig) configure(c *Config) {
	c.Rand = rand.New(rand.NewPCG(1, uint64(c.Me)))
	c.Raft.Rand = rand.New(rand.NewPCG(2, uint64(c.Me)))
	c.Raft.ForwardReads, c.Raft.MaxTransferBytes = true, rigMaxEntry
	c.Raft.Dial = func(id int) *labrpc.ClientEnd {
		r.dialed.Add(1)
		return r.net.Dial(c.Me, id)
	}
	c.Logger = slog.New(slog.NewTextHandler(r, &slog.HandlerOptions{Level: slog.LevelError}))
}

// idle ends the goroutines that StartServer has started.
func (r *rig) idle(kv *ShardKV) {
	kv.stop()
	r.sleep(time.Millisecond)
	kv.ctx, kv.stop = context.WithCancel(context.Background())
	if kv.leads() {
		r.kv = kv
	} else {
		r.follower = kv
	}
}

// Write receives a line of the servers' log.
func (r *rig) Write(line []byte) (int, error) {
	r.logs <- string(line)
	return len(line), nil
}

// sleep returns after d, once everything else that is due has happened.
func (r *rig) sleep(d time.Duration) {
	over := make(chan struct{})
	r.net.At(time.Now().Add(d), "test", func() { close(over) })
	<-over
}

// took returns how long f takes, without the microseconds that the network adds.
func took(f func()) time.Duration {
	began := time.Now()
	f()
	return time.Since(began).Round(time.Millisecond)
}

// asked returns the requests that the stubs have received since the last call.
func (r *rig) asked() (all []string) {
	r.sleep(0)
	for _, q := range r.requests {
		all = append(all, q.what)
	}
	r.requests = nil
	return all
}

// timeline is asked, with the milliseconds since the first of the requests before each.
func (r *rig) timeline() []string {
	r.sleep(0)
	requests := r.requests
	all := r.asked()
	for i, q := range requests {
		all[i] = fmt.Sprint(q.at.Sub(requests[0].at).Milliseconds(), " ", q.what)
	}
	return all
}

// fail makes the stubs refuse these requests for good, and no others.
func (r *rig) fail(requests ...string) {
	r.sleep(0)
	r.refuse = func(request string) service.Refusal {
		if slices.Contains(requests, request) {
			return service.BadOp
		}
		return ""
	}
}

// hang is a refuse that does not answer.
func (r *rig) hang(string) service.Refusal {
	<-r.Context().Done()
	return service.BadOp
}

// cut makes the calls from kv to a server fail at once, until heal is called.
func (r *rig) cut(kv *ShardKV, to string) (heal func()) {
	return r.net.Hook(func(m *labrpc.Message) labrpc.Verdict {
		reply, ok := m.Body.(interface{ Answered() *service.Answer })
		if ok && m.From == serversOf(2)[kv.me] && m.To == to {
			reply.Answered().Refusal = service.BadOp
		}
		return labrpc.Verdict{}
	})
}

// change changes the machine of each server, and publishes the result.
func (r *rig) change(f func(*guardedMachine)) {
	for _, kv := range r.servers {
		require.NoError(r, kv.rsm.Read(r.Context(), func() {
			f(kv.machine)
			kv.machine.publish(kv.machine.view())
		}))
	}
}

// extend adds a configuration to those of the controller. The other shards are unassigned.
func (r *rig) extend(owners ...int) {
	c := shardctrler.Config{Num: len(r.configs),
		Groups: map[int][]string{1: {"1/0"}, 2: {"2/0"}, 3: {"3/0"}}}
	copy(c.Shards[:], owners)
	r.configs = append(r.configs, c)
}

// rigSteps is the number of steps that a group has after place.
const rigSteps = 10

// place puts the group at configuration num, with its first shards in these states, and in good
// standing. Shards come from group 1, and go to group 3.
func (r *rig) place(num int, states ...State) {
	var before, after []int
	for _, s := range states {
		before = append(before, []int{Absent: 1, Awaiting: 1, Serving: 2, Leaving: 2, Kept: 2}[s])
		after = append(after, []int{Absent: 1, Awaiting: 2, Serving: 2, Leaving: 3, Kept: 0}[s])
	}
	for r.configs = r.configs[:1]; len(r.configs) < num; {
		r.extend(before...)
	}
	if num > 0 {
		r.extend(after...)
	}
	r.change(func(m *guardedMachine) {
		m.config, m.ctrler, m.excused, m.receipts = r.configs[num], rigCtrler, 0, receipts{}
		m.owners, m.states, m.arrived = m.config.Shards, [nShards]State{}, [nShards]cursor{}
		for i, s := range states {
			m.states[i], m.shards[i] = s, newShard()
		}
		m.steps.Store(rigSteps)
	})
	r.stand(shardctrler.Standing{Cluster: r.cluster(), Steps: rigSteps, Done: r.view().done()})
}

func (r *rig) view() *view     { return r.kv.view.Load() }
func (r *rig) cluster() uint64 { return r.kv.rf.Identity().Cluster }

// logged returns the number of entries since place.
func (r *rig) logged() int { return int(r.kv.machine.steps.Load() - rigSteps) }

func (r *rig) excuse(num int) { r.change(func(m *guardedMachine) { m.excused = num }) }

// stand sets the group's standing, at the controller and at the servers.
func (r *rig) stand(s shardctrler.Standing) {
	r.standings[2] = s
	for _, kv := range r.servers {
		kv.guard.recorded.Store(&recorded{s, rigCtrler})
	}
}

func (r *rig) haltIf(halted bool) {
	if halted {
		r.stand(shardctrler.Standing{Cluster: r.cluster(), Steps: 100 * rigSteps})
	}
}

// lead makes kv the leader in place of another server.
func (r *rig) lead(kv, leader *ShardKV) {
	require.NoError(r, leader.rf.TransferLeadership(r.Context(), kv.me))
	r.sleep(time.Millisecond)
	require.True(r, kv.leads())
}

// combinations calls f with each combination of numbers that are less than their limits.
func combinations(f func(n []int), limits ...int) {
	n := make([]int, len(limits))
	for i := 0; i < len(n); {
		f(n)
		for i = 0; i < len(n); i++ {
			if n[i] = (n[i] + 1) % limits[i]; n[i] != 0 {
				break
			}
		}
	}
}

func (r *rig) addStubs() {
	// A service has the name of its type.
	type ShardCtrler struct{ ctrlerStub }
	type ShardKV struct{ groupStub }
	add := func(name string, stub any) {
		s := labrpc.MakeServer()
		s.AddService(labrpc.MakeService(stub))
		r.net.AddServer(name, s)
	}
	add("ctrler/0", &ShardCtrler{ctrlerStub{r}})
	for _, name := range []string{"1/0", "3/0", "new"} {
		add(name, &ShardKV{groupStub{r, name}})
	}
}

// answer notes a request to a stub, and returns the stub's answer.
func (r *rig) answer(request string, to service.Addressee) service.Answer {
	r.requests = append(r.requests, stubRequest{request, time.Now()})
	a := service.Answer{Cluster: rigCtrler}
	if to.Cluster != 0 && to.Cluster != rigCtrler {
		a.Refusal = service.WrongCluster
	} else if r.refuse != nil {
		a.Refusal = r.refuse(request)
	}
	return a
}

type groupStub struct {
	r    *rig
	name string
}

func (g groupStub) Install(args *installArgs, reply *installReply) {
	a := g.r.answer("install at "+g.name, args.To)
	if a.Refusal == "" {
		*reply = g.r.install(args)
	}
	reply.Answer = a
}

func (g groupStub) Probe(args *probeArgs, reply *service.Answer) {
	*reply = g.r.answer("probe at "+g.name, args.To)
}

func (g groupStub) Read(args *service.ReadArgs[store.Op], reply *service.ResultReply[result]) {
	if reply.Answer = g.r.answer("read at "+g.name, args.To); reply.Refusal == "" {
		reply.Result = g.r.serve()
	}
}

// ctrlerOp and ctrlerResult have the fields of the controller's messages that a group uses.
type (
	ctrlerOp struct {
		Kind     uint8
		GID, Num int
		GIDs     []int // the number and the checksum of the pinned configuration, if any
		Cluster  uint64
		Steps    int64
	}
	ctrlerResult struct {
		Err       string
		Config    *shardctrler.Config
		Standings *map[int]shardctrler.Standing
	}
	ctrlerReply = service.ResultReply[ctrlerResult]
)

// The kinds of ctrlerOp.
const queryKind, locateKind, reportKind = 4, 7, 9

type ctrlerStub struct{ r *rig }

func (c ctrlerStub) Open(_ *service.OpenArgs, reply *service.OpenReply) {
	reply.Session, reply.Cluster = 1, rigCtrler
}

// checkPin replaces the result of a request whose pinned configuration the controller lacks.
func (c ctrlerStub) checkPin(o ctrlerOp, reply *ctrlerReply) {
	if len(o.GIDs) > 0 && (c.r.forked || o.GIDs[0] >= len(c.r.configs)) {
		reply.Result = ctrlerResult{Err: "ErrOtherHistory"}
	}
}

func (c ctrlerStub) Read(args *service.ReadArgs[ctrlerOp], reply *ctrlerReply) {
	defer c.checkPin(args.Op, reply)
	switch r, o := c.r, args.Op; o.Kind {
	case queryKind:
		reply.Answer = r.answer(fmt.Sprint("query ", o.Num), args.To)
		if o.Num < 0 || o.Num >= len(r.configs) {
			o.Num = len(r.configs) - 1
		}
		reply.Result.Config = &r.configs[o.Num]
	case locateKind:
		reply.Answer = r.answer(fmt.Sprint("locate ", o.GID), args.To)
		names, moved := r.moved[o.GID]
		if !moved {
			names = r.configs[len(r.configs)-1].Groups[o.GID]
		}
		reply.Result.Config = &shardctrler.Config{Groups: map[int][]string{o.GID: names}}
	default:
		reply.Answer, reply.Result.Standings = r.answer("standings", args.To), &r.standings
	}
}

func (c ctrlerStub) Write(args *service.WriteArgs[ctrlerOp], reply *ctrlerReply) {
	r, o := c.r, args.Op
	defer c.checkPin(o, reply)
	if o.Kind != reportKind {
		reply.Answer = r.answer("relocate", args.To)
		return
	}
	s := r.standings[o.GID]
	switch reply.Answer = r.answer("report", args.To); {
	case reply.Refusal != "":
	case r.claimed:
		reply.Result.Err = "ErrClaimed"
	default:
		s.Cluster, s.Steps, s.Done = o.Cluster, o.Steps, max(s.Done, o.Num)
		r.standings[o.GID], reply.Result.Standings = s, &r.standings
	}
}
