package shardtest

import (
	"context"
	"slices"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
	"6.824/raft/rsm/rsmtest"
)

// operate starts an operator, who confuses each group with the next.
func (st *Store) operate() {
	services := []rsmtest.Operated{{Replicas: st.Ctrler}}
	for g, group := range st.Groups {
		services = append(services, rsmtest.Operated{
			Replicas: group, Strangers: st.Groups[(g+1)%len(st.Groups)].Servers,
			Change: func(ctx context.Context, leader Server, to raft.Members) error {
				return leader.(Changer).Change(ctx, to, group.Names(to.Voters...))
			},
		})
	}
	st.operator = rsmtest.NewOperator(st.World, st.probe, services...)
}

// probe returns when every shard that has an owner has been written to.
func (st *Store) probe(a *sim.Actor) {
	d := st.Ctrler.Dialer(a.Name())
	if len(st.im.Admin(d).Query(-1).Groups) == 0 {
		return
	}
	ck := st.im.Clerk(d)
	for _, key := range letters() {
		ck.Put(key, "")
	}
}

func operatorSwarm(st *Store) {
	st.AtLeastInTen(sim.CountOperations, 200)
	in := map[int]bool{0: true, 1: true}
	st.Join(0, 1)
	var l *Load
	var moved func() bool
	st.operator.Swarm(st.suite.Generators(), func() func() {
		l = st.Load(Load{Clients: 2})
		st.inject(st.wrongGroups())
		moved = st.Go("mover", func(st *Store) {
			for n := 0; n < 12 && !l.workload.Stopped(); n++ {
				st.Sleep(st.ms(0, 800))
				st.shuffle(in)
			}
		})
		return l.workload.Stop
	})
	l.Stop()
	st.Ensure(st.Eventually(st.healthy(), moved), everyOperationIsAnswered,
		"after the last fault, the administrator still waits for the controller")
}

// wrongGroups draws times in which clients and groups reach another group at a group's address.
func (st *Store) wrongGroups() (s fault.Schedule) {
	for range st.rand.IntN(4) {
		order := st.rand.Perm(len(st.Groups))
		i := st.rand.IntN(perGroup)
		meant, reached := st.Groups[order[0]], st.Groups[order[1]]
		outside := slices.DeleteFunc(append(st.names(), "client*"),
			func(name string) bool { return slices.Contains(meant.Servers, name) })
		s = append(s,
			fault.Fault{Kind: fault.KindMisroute, At: st.ms(0, 3900), For: 2 * time.Second,
				From: outside, To: meant.Servers, Nodes: reached.Names(i)})
	}
	return s
}
