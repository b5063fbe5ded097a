package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"6.824/labgob/wal/files"
	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/tcp"
	"6.824/main/internal/children"
	"6.824/main/internal/kvproto"
	"6.824/main/internal/program"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
	"6.824/main/kv/internal/cluster"
	"6.824/main/kv/internal/folder"
)

func up(ctx context.Context, args []string) error {
	var wanted plan
	f := newFlags("up -data DIR [flags]")
	dir := f.String("data", "", "the cluster's `folder`; it remembers the other flags")
	f.IntVar(&wanted.Port, "port", defaultPort,
		"the first port, that of the etcd API; each server takes three. 0 chooses free ones")
	f.IntVar(&wanted.Groups, "groups", 0, "shard the store over `n` groups, with a controller")
	f.BoolVar(&wanted.Hash, "hash", false,
		"choose a key's shard by its hash, not by its first byte")
	f.StringVar(&wanted.Code, "code", "", "run the Raft and the store in this `repository`")
	_, err := f.parse(args, 0, 0)
	switch {
	case err != nil:
		return err
	case *dir == "":
		return f.misuse("-data is missing")
	case wanted.Groups < 0 || wanted.Groups > maxGroups:
		return f.misuse("-groups must be from 0 to %d", maxGroups)
	case wanted.Port < 0 || wanted.Port > math.MaxUint16-portsEach*groupSize*(maxGroups+1):
		return f.misuse("-port %d is out of range", wanted.Port)
	case wanted.Code != "" && wanted.Groups > 0:
		return f.misuse("-code runs one group, and can't have -groups")
	case wanted.Code != "":
		if wanted.Code, err = filepath.Abs(wanted.Code); err != nil {
			return err
		}
	}
	var p plan
	if found, err := planFolder.Peek(*dir, new(plan)); err != nil {
		return err
	} else if !found && wanted.Hash && wanted.Groups == 0 {
		return f.misuse("-hash needs -groups")
	}
	locked, found, err := planFolder.Open(*dir, &p)
	if err != nil {
		return err
	}
	defer locked.Close()
	given := map[string]bool{}
	f.Visit(func(f *flag.Flag) { given[f.Name] = f.Value.String() != "" })
	if !found {
		p = newPlan(wanted)
	} else if err := p.update(wanted, given); err != nil {
		return fmt.Errorf("the cluster in %s %w", *dir, err)
	}
	if err := p.checkFolders(*dir); err != nil {
		return err
	}
	if err := p.assignPorts(*dir); err != nil {
		return err
	}
	ctx = children.Context(ctx)
	if err := p.run(ctx, *dir, locked); ctx.Err() == nil {
		return err
	}
	return nil
}

// run records the plan in its folder, and runs the cluster until ctx ends.
func (p *plan) run(ctx context.Context, dir string, locked *files.Dir) (err error) {
	var executable []byte
	if p.Code != "" {
		fmt.Println("building", p.Code)
		if executable, err = buildServer(ctx, p.Code); err != nil {
			return fmt.Errorf("-code %s: %w", p.Code, err)
		}
	}
	if err := folder.Save(locked, planFile, p); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(logFile(dir, "")), 0o700); err != nil {
		return err
	}
	if p.Code != "" {
		return p.upStudent(ctx, dir, executable)
	}
	return p.upReference(ctx, dir)
}

func (p *plan) upReference(ctx context.Context, dir string) error {
	specs := p.servers(dir, os.Stderr)
	if len(specs) == 0 {
		return fmt.Errorf("all servers in %s have been removed from their cluster", dir)
	}
	var group children.Group
	defer group.Stop()
	c, servers, err := p.start(ctx, &group, specs)
	if err != nil {
		return err
	}
	defer c.Close()
	// A damaged file may have called a member removed. Its server has corrected that by now.
	for _, spec := range p.servers(dir, io.Discard) {
		if !slices.ContainsFunc(specs, func(s children.Spec) bool { return s.Name == spec.Name }) {
			late, more, err := p.start(ctx, &group, []children.Spec{spec})
			if err != nil {
				return err
			}
			late.Close()
			servers = append(servers, more...)
		}
	}
	// If start has stopped waiting for a leader, the groups of a new store have not joined yet.
	// Keep trying in the background.
	go group.Await(ctx, func(ctx context.Context) error { return p.ready(ctx, c) })
	p.printInstructions(servers, program.Invocation("kv")+" serve -data "+
		shell.Path(filepath.Join(dir, servers[0].Name)))
	return group.Wait(ctx, os.Stderr)
}

// leaderTimeout is how long up waits for the store to answer, once all servers run.
const leaderTimeout = 30 * time.Second

// start starts the servers, and waits for them. It returns a client, and the servers' addresses.
func (p *plan) start(ctx context.Context, group *children.Group, specs []children.Spec) (
	c *cluster.Client, servers []cluster.Status, err error,
) {
	var running []*children.Child
	for _, spec := range specs {
		child, err := group.Start(spec)
		if err != nil {
			return nil, nil, err
		}
		running = append(running, child)
	}
	if err := group.Await(ctx, func(context.Context) (err error) {
		servers, err = announced(running)
		return err
	}); err != nil {
		return nil, nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, leaderTimeout)
	defer cancel()
	if c, err = cluster.Connect(ctx, seedAddrs(servers), tcp.Security{}); err != nil {
		return nil, nil, err
	}
	err = group.Await(ctx, func(ctx context.Context) error { return p.ready(ctx, c) })
	if errors.Is(err, context.DeadlineExceeded) {
		fmt.Fprintf(os.Stderr, "kv: the store has no leader yet: see kv status, and %s\n",
			filepath.Dir(specs[0].Log))
	} else if err != nil {
		c.Close()
		return nil, nil, err
	}
	return c, servers, nil
}

// seedAddrs returns enough addresses for a client to find all servers.
func seedAddrs(servers []cluster.Status) (addrs []string) {
	for _, s := range servers[:min(len(servers), groupSize)] {
		addrs = append(addrs, s.Addr)
	}
	return addrs
}

// announced returns what the servers have printed when they were ready.
func announced(running []*children.Child) (servers []cluster.Status, err error) {
	for _, child := range running {
		output, err := os.ReadFile(child.Log)
		s := kvproto.LastReady(output)
		if err != nil || s.PID != child.PID {
			return nil, errors.Join(fmt.Errorf("%s is not ready", child.Name), err)
		}
		servers = append(servers, s)
	}
	return servers, nil
}

// ready returns nil if the store answers. In a new sharded store, it lets all groups join.
func (p *plan) ready(ctx context.Context, c *cluster.Client) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	if p.Groups == 0 {
		_, err := c.AwaitLeader(ctx, 0)
		return err
	}
	config, err := c.Controller().Query(ctx, -1)
	if err != nil || config.Num > 0 {
		return err
	}
	gids := make([]int, p.Groups)
	for i := range gids {
		gids[i] = i + 1
	}
	_, err = c.Join(ctx, gids)
	return err
}

// printInstructions says what to type next. restart is the command that starts the first server.
func (p *plan) printInstructions(servers []cluster.Status, restart string) {
	t := table.New(table.Column{Header: "server"}, table.Column{Header: "pid", AlignRight: true},
		table.Column{Header: "address"}, table.Column{Header: "etcd API"},
		table.Column{Header: "status page"})
	for _, s := range servers {
		if s.HTTP != "" {
			s.HTTP = "http://" + s.HTTP
		}
		t.AddRow(s.Name, s.PID, s.Addr, s.Etcd, s.HTTP)
	}
	t.Print(screen.Of(os.Stdout))
	kv, etcd := program.Invocation("kv"), servers[0].Etcd
	fmt.Print("\nThe cluster is up. In another terminal, try:\n\n")
	at := ""
	switch list := strings.Join(seedAddrs(servers), ","); {
	case list == defaultServers:
	case runtime.GOOS == "windows": // whose shells each set variables in their own way
		at = " -servers " + shell.Quote(list)
	default:
		fmt.Printf("    export KV_SERVERS=%s\n", shell.Quote(list))
	}
	fmt.Printf("    %s put%s greeting hello\n    %[1]s get%[2]s greeting\n    %[1]s status%[2]s\n",
		kv, at)
	if p.Groups > 0 {
		fmt.Printf("    %s groups%s\n", kv, at)
	}
	if etcd != "" {
		fmt.Printf("    etcdctl --endpoints %s get greeting\n", etcd)
	}
	fmt.Printf("\nKill %s, and the others go on. This brings it back:\n\n    %s\n\n"+
		"Ctrl-C ends all but those that you start by hand; the data stays.\n",
		servers[0].Name, restart)
}
