package kvsrv_test

import (
	"testing"

	"6.5840/kvsrv"
	"6.5840/kvsrv/srvtest"
	"6.5840/labrpc"
	"6.824/labrpc/labtest"
)

var suite = srvtest.Suite(srvtest.Implementation{
	Start: func() any { return kvsrv.StartKVServer() },
	Clerk: func(server *labrpc.ClientEnd, id int64) srvtest.Clerk {
		return kvsrv.MakeClerk(server, id)
	},
}, labtest.Strict(), labtest.Tiered())

func TestBasic2(t *testing.T)            { suite.Test(t) }
func TestConcurrent2(t *testing.T)       { suite.Test(t) }
func TestUnreliable2(t *testing.T)       { suite.Test(t) }
func TestUnreliableOneKey2(t *testing.T) { suite.Test(t) }
func TestMemGet2(t *testing.T)           { suite.Test(t) }
func TestMemPut2(t *testing.T)           { suite.Test(t) }
func TestMemAppend2(t *testing.T)        { suite.Test(t) }
func TestMemPutManyClients(t *testing.T) { suite.Test(t) }
func TestMemGetManyClients(t *testing.T) { suite.Test(t) }
func TestMemManyAppends(t *testing.T)    { suite.Test(t) }

func TestLostReplies(t *testing.T) { suite.Test(t) }
func TestAnyNetwork(t *testing.T)  { suite.Test(t) }

func TestStalls(t *testing.T) { suite.Test(t) }

// Only with -race.

func TestDataRaces(t *testing.T)           { suite.Test(t) }
func TestDataRacesUnreliable(t *testing.T) { suite.Test(t) }
