package kvrafttest

import "6.824/labrpc/labtest/figure"

// measure measures a store of three servers with one client, on a healthy network.
func measure(s *Store) {
	k := s.Client()
	k.Overwrite("key", k.Value()) // the client finds the leader
	figure.Commands(s.Replicas.World, func(value string) { k.Overwrite("key", value) })
	s.Crash(s.elected())
	figure.Recover.Time(s.Replicas.World, func() { k.Overwrite("key", k.Value()) })
}
