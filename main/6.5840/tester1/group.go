package tester

import (
	"fmt"
	"slices"
	"sync"

	"6.5840/labrpc"
	"6.824/labrpc/labtest/stall"
)

// A ServerGrp is a group of servers that can call each other. Its methods are safe for concurrent
// use, except that a server must not be started and shut down at once.
type ServerGrp struct {
	net   *labrpc.Network
	gid   Tgid
	start startFunc

	mu      sync.Mutex // not held while the servers' own code runs
	servers []*server
}

func newGroup(net *labrpc.Network, gid Tgid, n int, start startFunc) *ServerGrp {
	sg := &ServerGrp{net: net, gid: gid, start: start}
	for i := range n {
		sg.servers = append(sg.servers, &server{name: ServerName(gid, i),
			persister: MakePersister(), services: &local{}})
	}
	return sg
}

// N returns the number of servers.
func (sg *ServerGrp) N() int { return len(sg.servers) }

// SrvName returns the name of server i.
func (sg *ServerGrp) SrvName(i int) string { return sg.servers[i].name }

// SrvNames returns the names of all servers.
func (sg *ServerGrp) SrvNames() []string { return sg.SrvNamesTo(sg.all()) }

// SrvNamesTo returns the names of some servers.
func (sg *ServerGrp) SrvNamesTo(to []int) []string {
	names := make([]string, len(to))
	for i, srv := range to {
		names[i] = sg.SrvName(srv)
	}
	return names
}

func (sg *ServerGrp) all() []int {
	all := make([]int, sg.N())
	for i := range all {
		all[i] = i
	}
	return all
}

// Services returns the services of each server. One that is shut down has none.
func (sg *ServerGrp) Services() [][]IService {
	sg.mu.Lock()
	defer sg.mu.Unlock()
	all := make([][]IService, len(sg.servers))
	for i, s := range sg.servers {
		for _, service := range s.services.get() {
			if service, ok := service.(IService); ok {
				all[i] = append(all[i], service)
			}
		}
	}
	return all
}

// StartServer starts server i, which is not running, with what it had saved. It is not connected
// yet.
func (sg *ServerGrp) StartServer(i int) {
	sg.mu.Lock()
	s := sg.servers[i]
	for _, end := range s.ends {
		sg.net.DeleteEnd(end)
	}
	s.starts++
	s.ends = nil
	var ends []*labrpc.ClientEnd
	for _, to := range sg.servers {
		name := fmt.Sprintf("%s to %s, start %d", s.name, to.name, s.starts)
		ends = append(ends, sg.net.MakeEnd(name))
		sg.net.Connect(name, to.name)
		s.ends = append(s.ends, name)
	}
	// Its predecessor may still write to the Persister that it had.
	s.persister = s.persister.Copy()
	persister := s.persister
	sg.mu.Unlock()

	var services []any
	var within func(func())
	stop := stall.Daemon(func() {
		within = stall.OwnVariables(s.name)
		services = sg.start(ends, sg.gid, i, persister)
	})
	host := labrpc.MakeServer()
	for _, service := range services {
		host.AddService(labrpc.MakeService(service))
	}
	sg.mu.Lock()
	s.services = &local{services: services, stop: stop, within: within}
	sg.mu.Unlock()
	sg.net.AddServer(s.name, host)
}

// StartServers starts and connects all servers.
func (sg *ServerGrp) StartServers() {
	for i := range sg.servers {
		sg.StartServer(i)
	}
	sg.ConnectAll()
}

// ShutdownServer disconnects server i and kills its services. What they save from now on is lost.
func (sg *ServerGrp) ShutdownServer(i int) {
	sg.DisconnectAll(i)
	sg.net.DeleteServer(sg.SrvName(i)) // before the Persister is copied, so no reply promises more
	sg.mu.Lock()
	s := sg.servers[i]
	s.persister = s.persister.Copy()
	services := s.services
	sg.mu.Unlock()
	services.kill()
}

// Shutdown shuts all servers down.
func (sg *ServerGrp) Shutdown() {
	for i := range sg.servers {
		sg.ShutdownServer(i)
	}
}

// kill ends the services. Daemons have no Kill.
func (l *local) kill() {
	services := l.get()
	l.set(nil)
	for _, service := range services {
		if service, ok := service.(IService); ok {
			service.Kill()
		}
	}
	if services != nil {
		l.stop()
	}
}

// ConnectAll connects all servers with each other.
func (sg *ServerGrp) ConnectAll() {
	for i := range sg.servers {
		sg.ConnectOne(i)
	}
}

// ConnectOne connects server i with all servers that are connected.
func (sg *ServerGrp) ConnectOne(i int) { sg.connect(i, sg.all()) }

func (sg *ServerGrp) connect(i int, to []int) {
	sg.mu.Lock()
	defer sg.mu.Unlock()
	sg.servers[i].connected = true
	for _, j := range to {
		if sg.servers[j].connected {
			sg.enable(i, j, true)
		}
	}
}

// DisconnectAll disconnects server i from all servers. Clients still reach it.
func (sg *ServerGrp) DisconnectAll(i int) { sg.disconnect(i, sg.all()) }

func (sg *ServerGrp) disconnect(i int, from []int) {
	sg.mu.Lock()
	defer sg.mu.Unlock()
	sg.servers[i].connected = false
	for _, j := range from {
		sg.enable(i, j, false)
	}
}

// enable enables or disables the ends between two servers. The caller holds mu.
func (sg *ServerGrp) enable(i, j int, yes bool) {
	for _, link := range [][2]int{{i, j}, {j, i}} {
		if ends := sg.servers[link[0]].ends; ends != nil {
			sg.net.Enable(ends[link[1]], yes)
		}
	}
}

// IsConnected reports whether server i is connected with others.
func (sg *ServerGrp) IsConnected(i int) bool { return sg.GetConnected()[i] }

// GetConnected returns [ServerGrp.IsConnected] for each server.
func (sg *ServerGrp) GetConnected() []bool {
	sg.mu.Lock()
	defer sg.mu.Unlock()
	connected := make([]bool, len(sg.servers))
	for i, s := range sg.servers {
		connected[i] = s.connected
	}
	return connected
}

// MakePartition returns a majority without server l and a minority with it.
func (sg *ServerGrp) MakePartition(l int) (majority, minority []int) {
	others := slices.DeleteFunc(sg.all(), func(i int) bool { return i == l })
	size := sg.N()/2 + 1
	return others[:size:size], append(others[size:], l)
}

// Partition connects the servers of each group with each other, and with none of the other group.
func (sg *ServerGrp) Partition(p1, p2 []int) {
	for _, side := range [][2][]int{{p1, p2}, {p2, p1}} {
		for _, i := range side[0] {
			sg.disconnect(i, side[1])
			sg.connect(i, side[0])
		}
	}
}

// LogSize returns the size of the largest state that Raft has saved.
func (sg *ServerGrp) LogSize() int { return sg.largest((*Persister).RaftStateSize) }

// SnapshotSize returns the size of the largest snapshot.
func (sg *ServerGrp) SnapshotSize() int { return sg.largest((*Persister).SnapshotSize) }

func (sg *ServerGrp) largest(size func(*Persister) int) int {
	sg.mu.Lock()
	defer sg.mu.Unlock()
	most := 0
	for _, s := range sg.servers {
		most = max(most, size(s.persister))
	}
	return most
}

// RpcCount returns the number of requests that server i has received since it started.
func (sg *ServerGrp) RpcCount(i int) int { return sg.net.GetCount(sg.SrvName(i)) }
