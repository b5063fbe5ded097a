package lock_test

import (
	"testing"

	"6.5840/kvsrv1/lock"
	"6.5840/kvsrv1/lock/locktest"
	kvtest "6.5840/kvtest1"
	"6.824/labrpc/labtest"
)

var suite = locktest.Suite(locktest.Implementation{
	Make: func(ck kvtest.IKVClerk, name, owner string) locktest.Lock {
		return lock.MakeLock(ck, name, owner)
	},
}, labtest.Strict(), labtest.Tiered())

func TestReliableBasic(t *testing.T)         { suite.Test(t) }
func TestReliableNested(t *testing.T)        { suite.Test(t) }
func TestOneClientReliable(t *testing.T)     { suite.Test(t) }
func TestManyClientsReliable(t *testing.T)   { suite.Test(t) }
func TestOneClientUnreliable(t *testing.T)   { suite.Test(t) }
func TestManyClientsUnreliable(t *testing.T) { suite.Test(t) }

func TestLostReplies(t *testing.T) { suite.Test(t) }
func TestOldRequests(t *testing.T) { suite.Test(t) }
func TestTwoLocks(t *testing.T)    { suite.Test(t) }
func TestHolderDies(t *testing.T)  { suite.Test(t) }
func TestClientsDie(t *testing.T)  { suite.Test(t) }

func TestStalls(t *testing.T) { suite.Test(t) }

// Only with -race.

func TestDataRacesUnreliable(t *testing.T) { suite.Test(t) }
func TestDataRaces(t *testing.T)           { suite.Test(t) }
