package jobcheck

import (
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
)

// The roles and events at which faults can be aimed. An event concerns the worker, and then the
// coordinator.
const (
	RoleCoordinator = "coordinator"
	RoleWorker      = "worker"
	EventMap        = "map"
	EventReduce     = "reduce"
)

// Targets lists what users can aim faults at, in a suite with these machines.
func Targets(machines []string) labtest.Targets {
	return labtest.Targets{
		Machines: machines,
		Roles:    map[string]string{RoleCoordinator: "the coordinator", RoleWorker: "one worker"},
		Events: map[string]string{
			EventMap:    "a worker is in the middle of a map task",
			EventReduce: "a worker is in the middle of a reduce task",
		},
	}
}

// AddRoles tells a world who has which role.
func AddRoles(w *sim.World, coordinator *sim.Machine, workers []*sim.Machine) {
	w.AddRole(RoleCoordinator, func(*sim.Actor) []string { return []string{coordinator.Name()} })
	for _, worker := range workers {
		w.AddRole(RoleWorker, func(*sim.Actor) []string { return []string{worker.Name()} })
	}
}
