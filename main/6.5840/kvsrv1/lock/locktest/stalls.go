package locktest

import (
	"fmt"
	"math/rand/v2"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// stalled has clients contend for a lock while goroutines stall.
func stalled(us *users) {
	const clients = 4
	us.AtLeastInTen(countAcquired, 100)
	client := func(number int, r *rand.Rand) func(*sim.Actor) {
		u := us.named(fmt.Sprint("client/", number), "lock")
		return func(a *sim.Actor) {
			u.acquire()
			a.Sleep(time.Duration(r.Int64N(int64(2 * hold))))
			u.release()
		}
	}
	rsmtest.Stalls{
		Clients: clients, Client: client, Verify: client(clients, us.Rand("verifier")),
		Patience: func() time.Duration { return patience },
	}.Run(us.World)
}
