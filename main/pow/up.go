package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strconv"

	"6.824/labgob/wal/datadir"
	"6.824/labgob/wal/files"
	"6.824/labrpc/labtest/freeport"
	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/tcp"
	"6.824/main/internal/children"
	"6.824/main/internal/command"
	"6.824/main/internal/interrupt"
	"6.824/main/internal/program"
	"6.824/main/pow/internal/daemon"
	"6.824/main/pow/internal/rpc"
)

const upUsage = `Usage: pow up [flags]

Start a network of nodes on loopback, each a process of "pow node", until Ctrl-C. Started again on
the same folder, it has all blocks and wallets. The network is this project's own, for study and
experiments, and not Bitcoin's.

`

// localNetwork is the network of pow up.
type localNetwork struct {
	dir      string
	size     int
	port     int
	move     bool // -port was given: the nodes give up the addresses that they remember
	hashRate float64

	group children.Group
	nodes []localNode
}

type localNode struct {
	Name, Listen, RPC string // from its rpc.NodeFile
	dir               string
	pid               int
}

const maxNodes = 16

// upFolder is the kind of the folder of pow up. Nodes may have been started in it by hand.
var upFolder = datadir.Kind{Command: "pow up", Marks: []string{"node[1-9]", "node1[0-9]"},
	Holds: &daemon.Folder}

func runUp(args []string, stdout, stderr io.Writer) error {
	var n localNetwork
	f := flag.NewFlagSet("up", flag.ContinueOnError)
	f.StringVar(&n.dir, "data", defaultData, "the `folder` that has one for each node")
	f.IntVar(&n.size, "nodes", 0, "the `number` of nodes (default: those in the folder, or 3)")
	f.IntVar(&n.port, "port", 19443,
		"the first `port`; each node takes two; 0: any that are free.\n"+
			"Nodes keep their ports, unless you give one that is not 0")
	f.Float64Var(&n.hashRate, "hashrate", 0, "each node is to "+hashRateUsage)
	if err := parseOnlyFlags(f, args, upUsage, stderr); err != nil {
		return err
	}
	if err := n.check(); err != nil {
		return command.Usage(err)
	}
	f.Visit(func(f *flag.Flag) { n.move = n.move || f.Name == "port" && n.port != 0 })
	return n.run(interrupt.NetworkContext(), stdout, stderr)
}

func (n *localNetwork) check() error {
	if n.size == 0 {
		for n.size < maxNodes && exists(n.dirOf(n.size)) {
			n.size++
		}
		n.size = cmp.Or(n.size, 3)
	}
	switch {
	case n.size < 1 || n.size > maxNodes:
		return fmt.Errorf("-nodes %d: must be from 1 to %d", n.size, maxNodes)
	case n.port < 0 || n.port > 1<<16-2*n.size:
		return fmt.Errorf("-port %d: must be from 0 to %d", n.port, 1<<16-2*n.size)
	}
	return checkHashRate(n.hashRate)
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

func (n *localNetwork) dirOf(i int) string {
	return filepath.Join(n.dir, "node"+strconv.Itoa(i+1))
}

func (n *localNetwork) run(ctx context.Context, stdout, stderr io.Writer) error {
	if err := upFolder.Check(n.dir); err != nil {
		return err
	}
	lock, err := files.Open(n.dir) // keeps a second pow up from starting the same nodes
	if err != nil {
		return err
	}
	defer lock.Close()
	defer n.group.Stop()
	if err := n.start(ctx, stderr); ctx.Err() != nil {
		return nil
	} else if err != nil {
		return err
	}
	n.print(ctx, stdout)
	return n.group.Wait(ctx, stderr)
}

// start starts the nodes one after the other, since each dials those before it, and waits until
// all are connected.
func (n *localNetwork) start(ctx context.Context, stderr io.Writer) error {
	// Make all folders first: the next pow up counts them, even if a node fails to start.
	for i := range n.size {
		if err := os.MkdirAll(n.dirOf(i), 0o700); err != nil {
			return err
		}
		if exists(filepath.Join(n.dirOf(i), rpc.CookieFile)) { // the node runs, or was killed
			if err := datadir.CheckIdle(n.dirOf(i)); err != nil {
				return err
			}
		}
	}
	for i := range n.size {
		if err := n.startNode(ctx, i, stderr); err != nil {
			return err
		}
	}
	for i := range n.size {
		if err := n.await(ctx, i, n.size-1); err != nil {
			return err
		}
	}
	return nil
}

// addr returns an address for a node to listen on: last, the address of its previous run, if that
// is free, and otherwise the port at offset from -port.
func (n *localNetwork) addr(offset int, last string, stderr io.Writer) (string, error) {
	if last != "" && !n.move {
		err := tcp.Security{}.Check(last)
		if err == nil {
			err = freeport.Claim(last)
		}
		if err == nil {
			return last, nil
		}
		fmt.Fprintf(stderr, "pow up: a node moves to another address: %v\n", err)
	}
	if n.port == 0 {
		return freeport.Addr()
	}
	return "127.0.0.1:" + strconv.Itoa(n.port+offset), nil
}

// read reads the node's name and addresses from its folder.
func (node *localNode) read() error {
	b, err := os.ReadFile(filepath.Join(node.dir, rpc.NodeFile))
	if err != nil {
		return err
	}
	return json.Unmarshal(bytes.TrimPrefix(b, []byte("\ufeff")), node)
}

func (n *localNetwork) startNode(ctx context.Context, i int, stderr io.Writer) error {
	node := localNode{dir: n.dirOf(i)}
	_ = node.read() // a new node has no file, and a node reports a damaged file itself
	forUsers, err := n.addr(2*i, node.RPC, stderr)
	if err != nil {
		return err
	}
	forPeers, err := n.addr(2*i+1, node.Listen, stderr)
	if err != nil {
		return err
	}
	args := []string{"node", "-data", node.dir, "-rpc", forUsers, "-listen", forPeers,
		"-hashrate", fmt.Sprint(n.hashRate)}
	for _, peer := range n.nodes {
		args = append(args, "-peer", peer.Name+"="+peer.Listen)
	}
	child, err := n.group.Start(
		children.Spec{Name: filepath.Base(node.dir), Args: args, Log: node.dir + ".log"})
	if err != nil {
		return err
	}
	if err := n.await(ctx, i, 0); err != nil {
		return err
	}
	err = node.read()
	node.pid = child.PID
	n.nodes = append(n.nodes, node)
	return err
}

// await waits until a node answers, and has at least that many peers.
func (n *localNetwork) await(ctx context.Context, i, peers int) error {
	client, err := rpc.Open(n.dirOf(i), "", tcp.Security{})
	if err != nil {
		return err
	}
	return n.group.Await(ctx, func(ctx context.Context) error {
		var count int
		if err := client.Call(ctx, &count, "getconnectioncount"); err != nil || count >= peers {
			return err
		}
		return fmt.Errorf("%s has %d peers", n.dirOf(i), count)
	})
}

func (n *localNetwork) print(ctx context.Context, w io.Writer) {
	fmt.Fprintln(w, "This is our own network for study and experiments, not Bitcoin's.")
	for _, node := range n.nodes {
		fmt.Fprintf(w, "  %s  pid %d  listen %s  rpc %s  log %s.log\n", node.Name, node.pid,
			node.Listen, node.RPC, node.dir)
	}
	cli := func(i int) string {
		return program.Invocation("pow") + " cli -data " + shell.Path(n.dirOf(i))
	}
	address := func(i int) string {
		if runtime.GOOS == "windows" { // cmd can't substitute a command's output
			var known string
			client, err := rpc.Open(n.dirOf(i), "", tcp.Security{})
			if err == nil && client.Call(ctx, &known, "getnewaddress") == nil {
				return known
			}
		}
		return "$(" + cli(i) + " getnewaddress)"
	}
	fmt.Fprintf(w, `In another terminal, mine some coins and pay with them:
  %[1]s generatetoaddress 11 %[3]s
  %[1]s sendtoaddress %[4]s 1.5
  %[1]s generatetoaddress 1 %[3]s
  %[2]s getbalance
Ctrl-C stops all nodes but those that you start by hand.
`, cli(0), cli(n.size-1), address(0), address(n.size-1))
}
