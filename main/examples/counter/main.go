// Counter is a replicated counter on TCP and real files. It survives kill -9 of any or all of its
// servers, and answers while a majority runs:
//
//	go build ./main/examples/counter
//	./counter -serve 0 & ./counter -serve 1 & ./counter -serve 2 &
//	./counter -add 5
//	kill -9 %1
//	./counter
//
// The service is in counter.go. machine_test.go tests its state machine in one call, and
// sim_test.go shows how to write a scenario of your own.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/tcp"
	"6.824/raft"
	"6.824/raft/raftfiles"
	"6.824/raft/rsm"
)

func main() {
	me := flag.Int("serve", -1, "run the server with this `number`, from 0, instead of a client")
	add := flag.Int("add", 0, "add this `number` before printing the total")
	dir := flag.String("dir", "counter-data", "the `folder` in which servers keep their files")
	list := flag.String("servers", "127.0.0.1:7000,127.0.0.1:7001,127.0.0.1:7002", "`addresses`")
	flag.Parse()
	addrs := strings.Split(*list, ",")
	if *me < -1 || *me >= len(addrs) || flag.NArg() > 0 {
		log.Fatalf("usage: counter -serve 0..%d, or counter [-add N]", len(addrs)-1)
	} else if *me >= 0 {
		log.Fatal(serve(*me, *dir, addrs))
	}
	client := newClient(dial(must(tcp.New(tcp.Config{Cluster: "counter"})), addrs))
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	if *add == 0 {
		fmt.Println(must(client.Read(ctx, 0)))
	} else {
		fmt.Println(must(client.Write(ctx, *add)))
	}
}

// serve runs a server until the process ends.
func serve(me int, dir string, addrs []string) error {
	node := must(tcp.New(tcp.Config{Cluster: "counter", Name: strconv.Itoa(me)}))
	disk := must(raftfiles.Open(filepath.Join(dir, strconv.Itoa(me))))
	c := newCounter(rsm.Config{Servers: dial(node, addrs), Me: me,
		Persister: raft.NewPersister(disk)})
	peers, clients := labrpc.MakeServer(), labrpc.MakeServer()
	peers.AddService(labrpc.MakeService(c.Raft()))
	clients.AddService(labrpc.MakeService(c))
	go func() { <-c.Raft().Done(); log.Fatal(c.Raft().Err()) }() // its disk has failed, say
	listener := must(tcp.Security{}.Listen(addrs[me]))
	return node.Serve(listener, tcp.Services{Peers: peers, Clients: clients})
}

func dial(node *tcp.Node, addrs []string) (ends []*labrpc.ClientEnd) {
	for i, addr := range addrs {
		ends = append(ends, node.Dial(strconv.Itoa(i), addr))
	}
	return ends
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}
