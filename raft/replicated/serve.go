package replicated

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"6.824/labrpc"
	"6.824/labrpc/tcp"
	"6.824/raft"
	"6.824/raft/replicated/host"
	"6.824/raft/rsm"
	"6.824/raft/rsm/service"
)

// Serve runs the server at Addrs[me] until ctx ends, and then returns nil. machine must be in its
// initial state, and belongs to the server from now on. dir is the server's own folder, which
// Serve makes if necessary. A server that restarts on its folder gets its state back.
//
// The very first start waits until all servers run, since an empty folder may be one that was
// lost. From then on, a majority is enough.
//
// Serve returns an error if the server can't start or can't go on:
//
//   - Its address or its folder is in use.
//   - The folder has other files, is damaged, or belongs to another server, service or cluster.
//   - The other servers remember more than the folder has: it was lost, emptied, or restored from
//     a backup.
//   - The disk has failed or is full, or the machine's Apply or Restore has panicked.
func (s Service[Op, Result]) Serve(ctx context.Context, machine Machine[Op, Result], me int,
	dir string) error {
	if err := s.check(); err != nil {
		return err
	}
	switch {
	case me < 0 || me >= len(s.Addrs):
		return fmt.Errorf("there is no server %d: the addresses are those of servers 0 to %d", me,
			len(s.Addrs)-1)
	case dir == "":
		return errors.New("the server needs a folder")
	case machine == nil:
		return errors.New("the server needs a machine")
	}
	logger := s.logger().With("name", serverName(me))
	err := s.run(ctx, machine, me, dir, logger)
	if errors.Is(err, raft.ErrLostState) {
		err = fmt.Errorf("%w (Serve can't replace a server: see Limits in "+
			"main/docs/reference/replicated.md)", err)
	}
	if err != nil {
		return fmt.Errorf("server %s of %s: %w", serverName(me), s.Name, err)
	}
	logger.Info("stopped")
	return nil
}

// run is Serve with valid arguments. A server that can't open its port leaves its folder alone.
func (s Service[Op, Result]) run(ctx context.Context, machine Machine[Op, Result], me int,
	dir string, logger *slog.Logger) error {
	security, err := s.security(serverName(me))
	if err != nil {
		return err
	}
	node, err := tcp.New(tcp.Config{Cluster: s.Name, Name: serverName(me), Security: security,
		Logger: logger, LogOutages: true})
	if err != nil {
		return err
	}
	defer node.Close()
	listener, err := security.Listen(s.Addrs[me])
	if err != nil {
		return err
	}
	defer listener.Close()
	disk, err := openFolder(dir, s.Name)
	if err != nil {
		return err
	}
	defer disk.Close()
	isEmpty := disk.StateSize() == 0

	config := rsm.Config{Me: me, Persister: raft.NewPersister(disk), Service: s.Name,
		MaxRaftState: host.MaxLog}
	for i, addr := range s.Addrs {
		config.Servers = append(config.Servers, node.Dial(serverName(i), addr))
	}
	host.Configure(&config, logger)
	server := service.Start(machine, config)
	defer server.Kill()
	if err := checkStart(server.Raft(), len(s.Addrs)); err != nil {
		return fmt.Errorf("%s: %w", dir, err)
	}
	if err := markFolder(dir, s.Name); err != nil {
		return err
	}
	logger.Info("started", "addr", s.Addrs[me], "folder", dir, "empty", isEmpty)

	clients := labrpc.MakeServer()
	clients.AddService(labrpc.MakeService(server).Named(s.Name))
	return host.Serve(ctx, node, listener, server.Raft(),
		tcp.Services{Clients: clients, PeerName: serverName})
}

// checkStart returns an error if Raft has refused its disk, or finds more or fewer servers.
func checkStart(rf *raft.Raft, servers int) error {
	if err := rf.Err(); err != nil {
		return err
	}
	if members, index := rf.Members(); index == 0 && len(members.Voters) != servers {
		return fmt.Errorf("the service began with %d servers, but now has %d addresses",
			len(members.Voters), servers)
	}
	return nil
}
