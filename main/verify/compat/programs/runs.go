package main

import (
	"fmt"
	"time"
)

const (
	kiB = 1 << 10
	miB = 1 << 20
)

// A load is a number of concurrent clients. Each makes an operation of size bytes in every round.
type load struct{ clients, rounds, size int }

func (l load) operations() int { return l.clients * l.rounds }

func (l load) String() string {
	size := fmt.Sprint(l.size, "B")
	if l.size >= miB {
		size = fmt.Sprint(l.size/miB, "MiB")
	} else if l.size >= kiB {
		size = fmt.Sprint(l.size/kiB, "KiB")
	}
	return fmt.Sprintf("%dx%dx%s", l.clients, l.rounds, size)
}

// A link describes the connection between any two machines.
type link struct {
	name      string
	delay     time.Duration // in one direction
	bandwidth int           // in bytes per second
}

var (
	lan  = link{"lan", 200 * time.Microsecond, 1250e6}
	wan  = link{"wan", 25 * time.Millisecond, 125e6}
	slow = link{"slow", 25 * time.Millisecond, 1250e3}

	anyLink   = []link{lan, wan, slow}
	fastLinks = []link{lan, wan}
	onlyWAN   = []link{wan}
)

// A trial is a load, and the links on which a program gets it.
type trial struct {
	load  load
	links []link
}

var oneSmall = trial{load{1, 1, 16}, anyLink}

// programs lists the programs. Their largest loads are ten times these defaults of the releases:
//
//	4 MiB      a leader's entries that are not written yet
//	8 MiB      entries in flight to a follower
//	16 MiB     Raft's backlog; in a service an eighth of MaxRaftState, and at least 256 KiB
//	16,384     a service's operations in flight
//	64 MiB     their bytes
//	65,536     sessions
//	16, 500    the blocks and the headers in a message of pow
//
// Two defaults would take too much time or memory: a command of 1 GiB, and the 64 MiB that a
// worker of MapReduce buffers. Reads get twice their limit, since ten times takes too long. The
// costliest loads run on one link only.
var programs = []struct {
	name   string
	main   func(*world) error
	trials []trial
}{
	{"start-under-lock", startUnderLock, []trial{oneSmall,
		{load{64, 8, kiB}, anyLink},
		{load{64, 1, 512 * kiB}, anyLink},
		{load{160, 1, miB}, onlyWAN},
		{load{1, 1, 40 * miB}, anyLink}}},
	{"start-in-loop", startInLoop, []trial{oneSmall,
		{load{1, 163_840, 16}, onlyWAN},
		{load{1, 2560, 64 * kiB}, anyLink}}},
	{"slow-reader", slowReader, []trial{oneSmall,
		{load{1, 1000, kiB}, anyLink},
		{load{1, 640, 256 * kiB}, onlyWAN}}},
	{"late-reader", lateReader, []trial{oneSmall,
		{load{1, 1000, kiB}, anyLink},
		{load{1, 640, 256 * kiB}, onlyWAN}}},
	{"late-followers", lateFollowers, []trial{oneSmall,
		{load{1, 1000, kiB}, anyLink},
		{load{1, 640, 256 * kiB}, onlyWAN}}},
	{"snapshot-in-applier", snapshotInApplier, []trial{oneSmall,
		{load{64, 8, kiB}, anyLink},
		{load{64, 2, 512 * kiB}, anyLink}}},
	// On the LAN, the random timeouts of lost calls would make up most of the time.
	{"catch-up", catchUp, []trial{
		{load{1, 1000, kiB}, []link{wan, slow}},
		{load{1, 640, 256 * kiB}, onlyWAN}}},
	{"slow-disks", slowDisks, []trial{oneSmall,
		{load{64, 8, kiB}, anyLink},
		{load{640, 1, 64 * kiB}, anyLink}}},
	{"hung-disk", hungDisk, []trial{oneSmall,
		{load{1, 100, 64 * kiB}, fastLinks},
		{load{1, 160, 256 * kiB}, fastLinks}}},

	{"kvraft-no-snapshots", kvraftClerks(-1), []trial{oneSmall,
		{load{64, 8, kiB}, anyLink},
		{load{160, 1, miB}, onlyWAN}}},
	{"kvraft-small-log", kvraftClerks(1000), []trial{oneSmall,
		{load{64, 8, kiB}, anyLink},
		{load{64, 1, 64 * kiB}, anyLink},
		{load{64, 32, 64 * kiB}, onlyWAN}}},
	{"kvraft-large-log", kvraftClerks(miB), []trial{oneSmall,
		{load{2000, 2, 16}, anyLink},
		{load{33_000, 1, 16}, []link{lan}}, // twice MaxInFlight
		{load{64, 4, 64 * kiB}, anyLink},
		{load{4, 2, 4 * miB}, anyLink}}},
	{"kvraft-deadlines", kvraftWithDeadlines, []trial{oneSmall,
		{load{64, 8, kiB}, anyLink},
		{load{2000, 2, 16}, fastLinks},
		{load{600, 4, kiB}, []link{slow}}, // most of what that link can take
		{load{64, 8, 16 * kiB}, anyLink},
		{load{64, 8, 64 * kiB}, fastLinks}}},
	{"shardctrler", reconfigure, []trial{oneSmall,
		{load{64, 4, 16}, anyLink}}},
	{"shardkv", moveShards, []trial{oneSmall,
		{load{64, 8, kiB}, anyLink},
		{load{64, 1, 64 * kiB}, anyLink},
		{load{64, 2, 256 * kiB}, fastLinks}}},

	{"counter", countWithClients, []trial{oneSmall,
		{load{64, 32, 16}, anyLink},
		{load{4000, 1, 16}, onlyWAN}}},
	{"submit", submitWithRetries, []trial{oneSmall,
		{load{64, 8, 16 * kiB}, anyLink},
		{load{640, 1, miB}, onlyWAN}}},
	{"retry-in-crowd", retryInCrowd, []trial{oneSmall,
		{load{20_000, 1, 16}, onlyWAN}}},
	{"propose", proposeUntilAccepted, []trial{oneSmall,
		{load{163_840, 1, 16}, onlyWAN}}},
	{"read", readUntilAnswered, []trial{oneSmall,
		{load{32_768, 1, 16}, onlyWAN}}},
	{"sessions", openSessions, []trial{
		{load{8192, 80, 16}, onlyWAN}}},

	{"labrpc", callEcho, []trial{oneSmall,
		{load{64, 8, 16 * kiB}, anyLink}}},
	{"labrpc-no-callback", callWithoutCallback, []trial{oneSmall}},
	{"mr", countWords, []trial{oneSmall,
		{load{8, 4, 256 * kiB}, anyLink}}},
	{"scaling", sortLines, []trial{
		{load{2, 32, 256 * kiB}, []link{lan}},
		{load{8, 32, 256 * kiB}, []link{lan}},
		{load{32, 32, 256 * kiB}, []link{lan}}}},
	{"pow", downloadBlocks, []trial{oneSmall,
		{load{1, 160, 16}, anyLink},
		{load{1, 5000, 16}, onlyWAN}}},
}

// A run is a program with one load on one link.
type run struct {
	name    string
	program func(*world) error
	load    load
	link    link
}

func (r run) String() string { return fmt.Sprintf("%s/%v/%s", r.name, r.load, r.link.name) }

func allRuns() (runs []run) {
	for _, p := range programs {
		for _, trial := range p.trials {
			for _, link := range trial.links {
				runs = append(runs, run{p.name, p.main, trial.load, link})
			}
		}
	}
	for _, cell := range grid {
		runs = append(runs, cell.run())
	}
	return runs
}
