// Package kvtest tests key/value stores with versioned values: on one server, replicated, or
// sharded. A [Test] has the network, the clerks and their operations' history.
package kvtest

import (
	"fmt"
	"math/rand"
	"testing"
	"time"

	"6.5840/kvsrv1/rpc"
	tester "6.5840/tester1"
)

// ElectionTimeout is the time that a Raft may take to elect a leader.
const ElectionTimeout = time.Second

// An IKVClerk is a client of a store.
type IKVClerk interface {
	// Get returns the value and version of a key. The error is ErrNoKey if there is none.
	Get(key string) (string, rpc.Tversion, rpc.Err)

	// Put writes a key that has the version, 0 for one that does not exist. The error is ErrMaybe
	// if the clerk does not know whether this was done.
	Put(key, value string, version rpc.Tversion) rpc.Err
}

// A TestClerk is an [IKVClerk] with its connection.
type TestClerk struct {
	IKVClerk
	Clnt *tester.Clnt
}

// An IClerkMaker makes the clerks of a test.
type IClerkMaker interface {
	MakeClerk() IKVClerk
	DeleteClerk(IKVClerk)
}

// A Test is a test of a store.
type Test struct {
	*tester.Config
	t          *testing.T
	mck        IClerkMaker
	randomkeys bool
	oplog      OpLog
}

// MakeTest returns a test. Its clients write to many keys if randomkeys is set, else to the first.
func MakeTest(t *testing.T, cfg *tester.Config, randomkeys bool, mck IClerkMaker) *Test {
	return &Test{Config: cfg, t: t, randomkeys: randomkeys, mck: mck}
}

// Cleanup ends the test.
func (ts *Test) Cleanup() {
	ts.End()
	ts.Config.Cleanup()
}

// MakeClerk returns a new clerk.
func (ts *Test) MakeClerk() IKVClerk { return ts.mck.MakeClerk() }

// ConnectClnts lets clients reach all servers.
func (ts *Test) ConnectClnts(clients []*tester.Clnt) {
	for _, c := range clients {
		c.ConnectAll()
	}
}

// CheckGet checks the value and version of a key.
func (ts *Test) CheckGet(ck IKVClerk, key, value string, version rpc.Tversion) {
	tester.AnnotateCheckerBegin(fmt.Sprintf("checking Get(%v) = (%v, %v)", key, value, version))
	val, ver, err := ts.Get(ck, key, 0)
	if err != rpc.OK || val != value || ver != version {
		text := fmt.Sprintf("Get(%v) = (%v, %v, %v), expected (%v, %v, OK)", key, val, ver, err,
			value, version)
		tester.AnnotateCheckerFailure(text, text)
		ts.Fatalf("%s", text)
	}
	tester.AnnotateCheckerSuccess(fmt.Sprintf("Get(%v) = (%v, %v)", key, val, ver), "OK")
}

// Partitioner divides the servers of a group at random, again and again, until something is sent
// on stop. It then sends on stop itself.
func (ts *Test) Partitioner(gid tester.Tgid, stop chan bool) {
	defer func() { stop <- true }()
	group := ts.Group(gid)
	for {
		select {
		case <-stop:
			return
		default:
		}
		var sides [2][]int
		for i := range group.N() {
			side := rand.Intn(2)
			sides[side] = append(sides[side], i)
		}
		group.Partition(sides[0], sides[1])
		tester.AnnotateTwoPartitions(sides[0], sides[1])
		time.Sleep(ElectionTimeout + time.Duration(rand.Intn(200))*time.Millisecond)
	}
}

// RandValue returns n random letters.
func RandValue(n int) string {
	const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	b := make([]byte, n)
	for i := range b {
		b[i] = letters[rand.Intn(len(letters))]
	}
	return string(b)
}

// MakeKeys returns n keys, which are of several shards.
func MakeKeys(n int) []string {
	keys := make([]string, n)
	for i := range keys {
		keys[i] = fmt.Sprintf("k%d", i)
	}
	return keys
}
