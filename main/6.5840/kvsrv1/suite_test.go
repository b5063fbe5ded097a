package kvsrv_test

import (
	"testing"

	kvsrv "6.5840/kvsrv1"
	"6.5840/kvsrv1/srvtest"
	"6.824/labrpc/labtest"
)

var suite = srvtest.Suite(srvtest.Implementation{
	Start: kvsrv.StartKVServer, Clerk: kvsrv.MakeClerk,
}, labtest.Strict(), labtest.Tiered())

func TestReliablePut(t *testing.T)               { suite.Test(t) }
func TestPutConcurrentReliable(t *testing.T)     { suite.Test(t) }
func TestMemPutManyClientsReliable(t *testing.T) { suite.Test(t) }
func TestUnreliableNet(t *testing.T)             { suite.Test(t) }

func TestVersions(t *testing.T)       { suite.Test(t) }
func TestRace(t *testing.T)           { suite.Test(t) }
func TestUnansweredPuts(t *testing.T) { suite.Test(t) }
func TestLostMessages(t *testing.T)   { suite.Test(t) }
func TestOldRequests(t *testing.T)    { suite.Test(t) }
func TestAnyNetwork(t *testing.T)     { suite.Test(t) }

func TestStalls(t *testing.T) { suite.Test(t) }

// Only with -race.

func TestDataRaces(t *testing.T)           { suite.Test(t) }
func TestDataRacesUnreliable(t *testing.T) { suite.Test(t) }
