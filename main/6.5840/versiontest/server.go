package versiontest

import (
	"6.5840/labrpc"
	tester "6.5840/tester1"
	"6.824/labrpc/labtest/sim"
)

// A Server is all services of one server.
type Server []tester.IService

// Serve registers the services of a server with its process.
func Serve(p interface{ Serve(...any) }, services []tester.IService) Server {
	for _, s := range services {
		p.Serve(s)
	}
	return services
}

// Kill stops the server.
func (s Server) Kill() {
	for _, service := range s {
		service.Kill()
	}
}

// StartSingle starts a server that has no replicas, on a new machine.
func StartSingle(w *sim.World, machine string, start tester.FstartServer) {
	w.AddMachine(machine, func(p *sim.Process) (stop func()) {
		ends := []*labrpc.ClientEnd{p.Dial(machine)}
		return Serve(p, start(ends, tester.GRP0, 0, tester.MakePersister())).Kill
	}).Spare().Start()
}

// Connect returns a client's connection to the machines of a world, which it calls by name.
func Connect(w *sim.World, client string) *tester.Clnt {
	return tester.NewClnt(func(machine string) *labrpc.ClientEnd {
		return w.Dial(client, machine)
	})
}
