package locktest

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	kvtest "6.5840/kvtest1"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rsm/rsmtest"
)

var (
	lockIsInStore = checks.Add(sim.Check{
		Name: "a lock is in the store",
		Kind: contract.Safety,
	})
	freeLockCanBeAcquired = checks.Add(sim.Check{
		Name: "a free lock can be acquired",
		Kind: contract.Liveness,
	})
)

// users are the clients that share locks in one run.
type users struct {
	*sim.World
	suite *labtest.Suite
	im    Implementation
	clerk func(client string) kvtest.IKVClerk
	made  int

	mu      sync.Mutex
	holders map[string]string // by lock; "" if it is free
	sent    map[string]int    // requests to the store, by client
}

func newUsers(w *sim.World, suite *labtest.Suite, im Implementation) *users {
	us := &users{World: w, suite: suite, im: im, clerk: store(w), holders: map[string]string{},
		sent: map[string]int{}}
	w.Redeclare(rsmtest.CheckLockHasOneHolder.Quoting(sim.Act{Func: "Acquire"}))
	w.OnEvent(func(e sim.Event) {
		if e.Kind == trace.KindSent {
			us.mu.Lock()
			defer us.mu.Unlock()
			us.sent[e.Node]++
		}
	})
	return us
}

// user is a client with its handle on a lock.
type user struct {
	*users
	name, lock string
	store      kvtest.IKVClerk
	handle     Lock
	calls      uint64
	holds      bool // guarded by users.mu
}

// user returns a new client of a lock. Only the scenario itself may call it.
func (us *users) user(lock string) *user {
	us.made++
	return us.named(fmt.Sprintf("client/%d", us.made-1), lock)
}

func (us *users) named(name, lock string) *user {
	return (&user{users: us, name: name, store: us.clerk(name)}).also(lock)
}

// also returns the client with a handle on another lock, which uses the same clerk.
func (u *user) also(lock string) *user {
	return &user{users: u.users, name: u.name, lock: lock, store: u.store,
		handle: u.im.Make(u.store, lock, "owner of "+u.name)}
}

// asked is the argument of a request in a case file.
type asked struct {
	Lock string `json:"lock"`
}

// call records that the client calls a method. Call returned when that has returned.
func (u *user) call(method string) (returned func()) {
	u.Asks(method, u.name, asked{u.lock})()
	n := u.calls
	u.calls++
	call := contract.Verbatim(
		fmt.Sprintf("%s%s(lock=%q)", strings.ToUpper(method[:1]), method[1:], u.lock))
	u.Record(sim.Event{Kind: trace.KindInvoke, Node: u.name, N: n, State: method + " " + u.lock,
		Words: &call})
	return func() {
		u.ExitIfOver()
		u.Record(sim.Event{Kind: trace.KindReturn, Node: u.name, N: n})
	}
}

// acquire acquires the lock, and checks that nobody else holds it.
func (u *user) acquire() {
	u.mu.Lock()
	before := u.sent[u.name]
	u.mu.Unlock()
	returned := u.call("acquire")
	answered := u.TimeOperation("locks acquired", u.Now())
	u.handle.Acquire()
	answered()
	returned()
	u.mu.Lock()
	asked := u.sent[u.name] > before
	holder := u.holders[u.lock]
	u.holders[u.lock] = u.name
	u.holds = true
	u.mu.Unlock()
	if !asked && !u.DetectsRaces() { // a free run does not see requests
		u.FailBeyond(lockIsInStore,
			"%s has acquired the lock %q without a request to the store.", u.name, u.lock)
	}
	if holder != "" && holder != u.name {
		u.FailCheck(rsmtest.CheckLockHasOneHolder,
			"%s has acquired the lock %q while %s held it.", u.name, u.lock, holder)
	}
	u.Count(countAcquired)
}

// release releases the lock.
func (u *user) release() {
	returned := u.call("release")
	u.mu.Lock()
	u.holds = false
	u.holders[u.lock] = ""
	u.mu.Unlock()
	u.handle.Release()
	returned()
}

// await waits until cond holds. It is a violation if that takes longer than patience.
func (us *users) await(what string, cond func() bool) {
	if !us.Eventually(patience, func() bool {
		us.mu.Lock()
		defer us.mu.Unlock()
		return cond()
	}) {
		us.FailAndExit(freeLockCanBeAcquired, "%s has not happened within %v.%s",
			contract.Term(what), patience, us.held())
	}
}

// held says who holds each lock.
func (us *users) held() (text contract.Message) {
	us.mu.Lock()
	defer us.mu.Unlock()
	for _, lock := range slices.Sorted(maps.Keys(us.holders)) {
		if holder := us.holders[lock]; holder != "" {
			text = contract.Say("%s The lock %q is held by %s.", text, lock, holder)
		} else {
			text = contract.Say("%s No client knows that it holds the lock %q.", text, lock)
		}
	}
	return text
}

// player repeats the requests of a run. Some may be missing, so a client that has no lock releases
// nothing.
func (us *users) player() func(*sim.Actor, sim.Operation) {
	return sim.InTurn(func(string) map[string]*user { return map[string]*user{} },
		func(_ *sim.Actor, mine map[string]*user, o sim.Operation) {
			var a asked
			if json.Unmarshal(o.Arg, &a) != nil || (o.Op != "acquire" && o.Op != "release") {
				us.FailCheck(sim.CheckValidCase, `%s %v: expected acquire or release, with `+
					`{"lock":…}`, o.Node, o)
				return
			}
			u := mine[a.Lock]
			if u == nil {
				u = us.named(o.Node, a.Lock)
				mine[a.Lock] = u
			}
			switch {
			case o.Op == "acquire":
				u.acquire()
			case u.holds:
				u.release()
			}
		})
}
