package srvtest

import (
	"strings"
	"time"

	"6.5840/internal/bound"
	"6.5840/kvsrv1/rpc"
	"6.5840/labrpc"
	tester "6.5840/tester1"
	"6.5840/versiontest"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

var serverForgetsClients = checks.Add(sim.Check{
	Name:  "a server forgets its clients",
	Kind:  contract.Space,
	Paper: "the course's TestMemPutManyClientsReliable",
})

// memory returns the scenario of a server that must not remember much of its clients. The course
// compares the heap before and after; we add up what the server holds, which is always the same.
func memory(suite *labtest.Suite, im Implementation) labtest.Scenario {
	const clients, size, most = 200, 1000, 200
	allowed, puts := most, 200_000 // in the course
	if suite.Since(2026) {
		allowed, puts = 10, 40_000
	}
	sc := versiontest.Scenario(labtest.Scenario{Name: "TestMemPutManyClientsReliable",
		Course: true, NoAddedFaults: "it only measures memory",
		Doc: "many clients put once each: the server keeps the last value, and at most 200 " +
			"bytes for each client"}, im.start, nil)
	sc.Run = func(w *sim.World) {
		var services []tester.IService
		watched := Implementation{Clerk: im.Clerk, Start: func(ends []*labrpc.ClientEnd,
			gid tester.Tgid, srv int, persister *tester.Persister) []tester.IService {
			services = im.Start(ends, gid, srv, persister)
			return services
		}}
		c := versiontest.New(w, watched.start(w, 0))
		c.AtLeast(sim.CountOperations, clients)
		// The course measures after each client has made a put that fails.
		var all []*versiontest.Client
		empty := SizeOf(services)
		bound.LocalLinks(suite, w)
		var took time.Duration
		put := func(k *versiontest.Client, value string, version rpc.Tversion) {
			c.Expect(versiontest.Patience, healthy, func() {
				began := w.Now()
				k.Put("k", value, version)
				took += w.Now() - began
			})
		}
		for range clients + 1 {
			k := c.Client()
			all = append(all, k)
			put(k, "", 1)
		}
		held := 0
		for i, k := range all {
			put(k, strings.Repeat("x", size)+k.Value(), rpc.Tversion(i))
			if i == 0 {
				held = SizeOf(services)
			}
		}
		grown := func(violate func(check sim.Check, format string, args ...any), since, most int) {
			if each := (SizeOf(services) - since) / clients; each > most {
				violate(serverForgetsClients,
					"After %d clients have put %d bytes each to one key, the server holds %d "+
						"bytes more for each of them.", clients, size, each)
			}
		}
		grown(c.FailCheck, held, allowed)
		grown(c.FailBeyond, empty+size, most)
		bound.CheckPace(suite, w, puts, took/time.Duration(2*len(all)))
	}
	return sc
}
