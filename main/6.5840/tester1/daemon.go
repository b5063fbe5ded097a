package tester

import (
	"errors"
	"fmt"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"

	"6.5840/labrpc"
)

// In the labs of 2026 each server is a process, a daemon, whose program calls [InitDaemon]. Here
// daemons run in the process of the test. This has three limits. A daemon that is killed is cut off
// from all others, and its Persister from its successor, but its goroutines stop only under lab.
// Only under lab does each daemon have its own package-level variables. And the size
// of one daemon's memory can't be told from that of the rest.

// MaxRaftState is the size at which a daemon's service takes snapshots, -1 for never. Like
// [UseRaftStateMachine], it is a flag of the daemon's program, and set when that starts.
var MaxRaftState = -1

// UseRaftStateMachine is the flag by which the course selects another Raft than that of raft1.
// Here it selects nothing.
var UseRaftStateMachine bool

// An FstartDaemon starts the server of a daemon, like [FstartServer]. tester is its connection to
// the test.
type FstartDaemon func(tester *TesterClnt, ends []*labrpc.ClientEnd, gid Tgid, srv int,
	persister *Persister) []any

// Server starts the server as an [FstartServer] does. Its services must have a method Kill.
func (start FstartDaemon) Server(ends []*labrpc.ClientEnd, gid Tgid, srv int,
	persister *Persister) (services []IService) {
	for _, service := range start(&TesterClnt{&local{}}, ends, gid, srv, persister) {
		services = append(services, service.(IService))
	}
	return services
}

// Replica is [FstartDaemon.Server] with a value for [MaxRaftState].
func (start FstartDaemon) Replica(ends []*labrpc.ClientEnd, gid Tgid, srv int,
	persister *Persister, maxraftstate int) []IService {
	MaxRaftState = maxraftstate
	return start.Server(ends, gid, srv, persister)
}

// InitDaemon is what the program of a daemon calls. It returns an error, because daemons run in
// the process of the test: see [Program].
func InitDaemon(args []string, start FstartDaemon) error {
	return errors.New("this server runs in the process of its test: run go test instead")
}

// programs has the daemons by the names of their programs.
var programs sync.Map

// Program says how a daemon with a program of this name starts, raft1d say. A test calls it before
// [MakeDaemons].
func Program(name string, start FstartDaemon) { programs.Store(name, start) }

// MakeDaemons is [MakeConfig] for daemons, which are started with args.
func MakeDaemons(t *testing.T, n int, reliable bool, program string, args []string) *Config {
	return makeConfig(t, n, reliable, func(cfg *Config) startFunc {
		return cfg.daemon(program, args)
	})
}

// MakeDaemonsStart is [Groups.MakeGroupStart] for daemons.
func (cfg *Config) MakeDaemonsStart(program string, args []string, gid Tgid, n int) {
	cfg.makeGroup(gid, n, cfg.daemon(program, args))
	cfg.Group(gid).StartServers()
}

func (cfg *Config) daemon(program string, args []string) startFunc {
	start, ok := programs.Load(program)
	if !ok {
		cfg.t.Fatalf("unknown program %q: see tester.Program", program)
	}
	return func(ends []*labrpc.ClientEnd, gid Tgid, srv int, persister *Persister) []any {
		if err := setFlags(args); err != nil {
			cfg.t.Errorf("%s: %v", program, err)
		}
		return start.(FstartDaemon)(&TesterClnt{&cfg.services}, ends, gid, srv, persister)
	}
}

// setFlags sets the variables of a daemon's flags.
func setFlags(args []string) (err error) {
	size, machine := -1, false
	for _, arg := range args {
		name, value, _ := strings.Cut(strings.TrimLeft(arg, "-"), "=")
		switch name {
		case "max-raft-state":
			size, err = strconv.Atoi(value)
		case "raft-state-machine":
			machine = true
		default:
			err = fmt.Errorf("unknown flag %s", arg)
		}
		if err != nil {
			return err
		}
	}
	if MaxRaftState != size || UseRaftStateMachine != machine { // daemons may be reading them
		MaxRaftState, UseRaftStateMachine = size, machine
	}
	return nil
}

// A TesterClnt is a daemon's connection to the test.
type TesterClnt struct{ services *local }

// Call calls a method of a service that the test has added by [Config.AddService].
func (c *TesterClnt) Call(method string, args, reply any) bool {
	return c.services.call(method, args, reply)
}

// AddService adds a service of the test, whose exported methods answer daemons.
func (cfg *Config) AddService(service any) {
	cfg.services.set(append(cfg.services.get(), service))
}

// A DaemonClnt is the test's connection to a daemon.
type DaemonClnt struct{ services *local }

// Call calls a method of the daemon's services. It reports false once the daemon was killed.
func (c *DaemonClnt) Call(method string, args, reply any) bool {
	return c.services.call(method, args, reply)
}

// DaemonClnt returns the connection to server i as it runs now.
func (sg *ServerGrp) DaemonClnt(i int) *DaemonClnt {
	sg.mu.Lock()
	defer sg.mu.Unlock()
	return &DaemonClnt{sg.servers[i].services}
}

// Servers returns the numbers of all servers.
func (sg *ServerGrp) Servers() []int { return sg.all() }

// StartSrvs starts some servers.
func (sg *ServerGrp) StartSrvs(servers []int) {
	for _, i := range servers {
		sg.StartServer(i)
	}
}

// Kill shuts some servers down.
func (sg *ServerGrp) Kill(servers []int) {
	for _, i := range servers {
		sg.ShutdownServer(i)
	}
}

// RaftSize is [ServerGrp.LogSize].
func (sg *ServerGrp) RaftSize() int { return sg.LogSize() }

// MemSize returns the memory of the process in bytes: that of all servers, and of the test.
func (sg *ServerGrp) MemSize() uint64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return stats.HeapAlloc
}

// OpInc is [Config.Op].
func (cfg *Config) OpInc() { cfg.Op() }

// AnnotatePoint is [Annotate].
func AnnotatePoint(tag, description, details string) { Annotate(tag, description, details) }

// GetAnnotatorTimestamp is [GetAnnotateTimestamp].
func GetAnnotatorTimestamp() int64 { return GetAnnotateTimestamp() }

// PostAnnotatorInfoInterval is [AnnotateInfoInterval].
func PostAnnotatorInfoInterval(start int64, description, details string) {
	AnnotateInfoInterval(start, description, details)
}
