package generalstest

import (
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/generals"
	"6.824/main/agreement/step"
)

var (
	bothAttack = checks.Add(sim.Check{
		Name: "both attack",
		Kind: contract.Safety,
	})
	lostMessageSplitsGenerals = checks.Add(sim.Check{
		Name: "one lost message splits them",
		Kind: contract.Safety,
	})
)

// twoGenerals lets two generals agree by any number of confirmations, and then loses the last
// message: one attacks and the other doesn't.
func twoGenerals(w *sim.World, im Implementation) {
	k := int(w.Seed()-1) % 10
	names := []string{"general/0", "general/1"}
	var obeyed []generals.Order
	w.OnEvent(func(e sim.Event) {
		if d, ok := e.State.(generals.Decided); ok {
			obeyed = append(obeyed, d.Order)
		}
	})
	for id, name := range names {
		w.AddMachine(name, func(p *sim.Process) (stop func()) {
			stop, err := im.Ally(p, agreetest.Connect(p, w, names, step.ID(id)),
				generals.Ally{ID: step.ID(id), Confirmations: k, Round: round})
			if err != nil {
				w.Errorf("%s: %v", name, err)
			}
			return stop
		})
	}
	war := func() []generals.Order {
		obeyed = nil
		for _, m := range w.Machines() {
			m.Start()
		}
		w.Sleep(round * time.Duration(k+2))
		for _, m := range w.Machines() {
			m.Crash("keep")
		}
		return obeyed
	}
	if got := war(); len(got) != 2 || got[0] != generals.Attack || got[1] != generals.Attack {
		w.FailCheck(bothAttack, "All messengers arrive, and the generals choose %v.", got)
	}
	w.Inject(fault.Schedule{{At: round*time.Duration(k) - round/2*min(1, time.Duration(k)),
		For:  round,
		Kind: fault.KindCut, From: names[k%2 : k%2+1], To: names[(k+1)%2 : (k+1)%2+1]}})
	if got := war(); len(got) != 2 || got[0] == got[1] {
		w.FailCheck(lostMessageSplitsGenerals, "%d confirmations, and they choose %v.", k, got)
	}
}
