package srvtest

import (
	"time"

	"6.5840/kvsrv1/rpc"
	"6.5840/versiontest"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

var soleMaybeWasExecuted = checks.Add(sim.Check{
	Name: "ErrMaybe from the only client means that its put was executed",
	Kind: contract.Safety,
})

// course returns the course's four scenarios.
func course(suite *labtest.Suite, im Implementation) []labtest.Scenario {
	scenario := func(sc labtest.Scenario, run func(*versiontest.Clients)) labtest.Scenario {
		sc.Course = true
		sc.Seeds = 3
		return versiontest.Scenario(sc, im.start, run)
	}
	concurrentPuts := func(c *versiontest.Clients) {
		c.AtLeast(sim.CountOperations, 500)
		l := c.Load(versiontest.Load{Clients: 10, Keys: 1, Gap: time.Microsecond,
			PutFirst: suite.OnlyCourse(c.World)})
		c.Sleep(time.Second)
		l.Finish(versiontest.Patience, healthy)
		c.CheckAllAcknowledged()
	}
	return []labtest.Scenario{
		scenario(labtest.Scenario{
			Name: "TestReliablePut",
			Doc:  "one client puts and gets, and gets the right errors",
		}, reliablePut),
		scenario(labtest.Scenario{
			Name:   "TestPutConcurrentReliable",
			Doc:    "ten clients put to one key as fast as they can",
			Stalls: sim.BriefStalls,
		}, concurrentPuts),
		memory(suite, im),
		scenario(labtest.Scenario{
			Name: "TestUnreliableNet",
			Doc: "one client on an unreliable network: a put that returns ErrMaybe has " +
				"happened, since nobody else writes",
			Parts: []contract.Part{versiontest.Retries},
		}, unreliableNet),
	}
}

const healthy = versiontest.Healthy

func reliablePut(c *versiontest.Clients) {
	k := c.Client()
	c.Expect(versiontest.Patience, healthy, func() {
		put := func(key string, version rpc.Tversion, want rpc.Err, which string) {
			if err := k.Put(key, k.Value(), version); err != want {
				// With added faults, a lost reply makes the put return ErrMaybe.
				c.Redeclare(versiontest.CheckErrorsMatchCourse.AsScripted())
				c.FailCheck(versiontest.CheckErrorsMatchCourse,
					"A put at version %d to a key that %s returned %v.", version,
					contract.Term(which), err)
			}
		}
		put("k", 0, rpc.OK, "does not exist")
		k.Get("k")
		put("k", 0, rpc.ErrVersion, "has version 1")
		put("y", 1, rpc.ErrNoKey, "does not exist")
		k.Missing("y")
	})
}

func unreliableNet(c *versiontest.Clients) {
	const puts = 100
	c.AtLeast(versiontest.CountMaybe, 1)
	c.Unreliable(true)
	k := c.Client()
	c.Expect(versiontest.Patience, "four of five messages arrive", func() {
		for i := range puts {
			version := rpc.Tversion(i)
			if err := k.Put("k", k.Value(), version); err == rpc.ErrMaybe {
				// The course tries until it gets a certain answer. One try in five gets none.
				for try := 0; err == rpc.ErrMaybe && try < 1000; try++ {
					err = k.Put("k", k.Value(), version)
				}
				if err != rpc.ErrVersion {
					c.FailCheck(soleMaybeWasExecuted,
						"A Put at version %d returned ErrMaybe, so a second one must return "+
							"ErrVersion. It returned %v.", version, err)
				}
			}
			if _, now, _ := k.Get("k"); now != version+1 {
				c.FailCheck(versiontest.CheckPutMakesOneVersion,
					"After a Put at version %d, the key has version %d.", version, now)
			}
		}
	})
}
