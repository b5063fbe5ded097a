package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"6.824/labrpc"
	"6.824/raft"
)

const (
	replicas = 3 // in every cluster
	// leader is the server that leads when a program begins. Clients try server 0 first, so they
	// have to search for it.
	leader = 1
)

// A world is the network of one run, its load, and its stopwatch.
type world struct {
	load
	net   *labrpc.Network
	value string    // has the load's size
	began time.Time // when the servers were ready

	answered int // the writes that were answered in time, in a cell of the grid
}

func newWorld(load load, link link) *world {
	net := labrpc.MakeNetwork()
	delay := labrpc.Constant(link.delay)
	net.SetDefault(labrpc.Conditions{Delay: delay, Bandwidth: link.bandwidth})
	return &world{load: load, net: net, value: strings.Repeat("v", load.size), began: time.Now()}
}

// serverNames returns the names of a cluster's servers.
func serverNames(cluster string) (names []string) {
	for me := range replicas {
		names = append(names, fmt.Sprintf("%s/%d", cluster, me))
	}
	return names
}

// dial returns the ends from a caller to the servers of a cluster.
func (w *world) dial(from, cluster string) (ends []*labrpc.ClientEnd) {
	for _, to := range serverNames(cluster) {
		ends = append(ends, w.net.Dial(from, to))
	}
	return ends
}

// serve adds a server with the RPC handlers of some receivers.
func (w *world) serve(name string, receivers ...any) {
	server := labrpc.MakeServer()
	for _, receiver := range receivers {
		server.AddService(labrpc.MakeService(receiver))
	}
	w.net.AddServer(name, server)
}

// seeded returns a server's source of random numbers, which is the same in every run.
func seeded(me int) *rand.Rand { return rand.New(rand.NewPCG(uint64(me), 0)) }

// electLeader makes the same server lead in every run, and resets the stopwatch. So the time of a
// run does not depend on who wins the first election, or when.
func (w *world) electLeader(peers []*raft.Raft) error {
	time.Sleep(5 * time.Second)
	winner := slices.IndexFunc(peers, leads)
	if winner < 0 {
		return errors.New("no leader was elected")
	}
	// Two transfers make the last step the same, whichever server was elected.
	for _, next := range []int{0, leader} {
		if winner == next {
			continue
		}
		if err := peers[winner].TransferLeadership(context.Background(), next); err != nil {
			return err
		}
		winner = next
		time.Sleep(time.Second)
	}
	w.began = time.Now()
	return nil
}

func leads(rf *raft.Raft) bool {
	_, isLeader := rf.GetState()
	return isLeader
}

// eachClient runs the load's clients concurrently, and returns the first error.
func (w *world) eachClient(client func(name string) error) error {
	var clients errgroup.Group
	for i := range w.clients {
		clients.Go(func() error { return client(fmt.Sprint("client", i)) })
	}
	return clients.Wait()
}

// eachRound calls operation once for each round of the load, until it fails.
func (w *world) eachRound(operation func() error) error {
	for range w.rounds {
		if err := operation(); err != nil {
			return err
		}
	}
	return nil
}

// await polls a condition until it holds. The polling adds about one percent to the time.
func await(condition func() bool) {
	began := time.Now()
	for !condition() {
		time.Sleep(time.Microsecond + time.Since(began)/100)
	}
}

// A lock is a mutex for a synctest bubble, where time stands still while a goroutine waits for a
// sync.Mutex.
type lock chan struct{}

func newLock() lock    { return make(lock, 1) }
func (l lock) Lock()   { l <- struct{}{} }
func (l lock) Unlock() { <-l }
