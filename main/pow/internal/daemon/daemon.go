// Package daemon runs a pow.Node as a process: on a real disk and a real network, with a wallet,
// and with the JSON-RPC methods that users of Bitcoin Core know.
package daemon

import (
	"cmp"
	"context"
	crand "crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"6.824/labgob/wal"
	"6.824/labgob/wal/datadir"
	"6.824/labgob/wal/files"
	"6.824/labrpc/labtest/freeport"
	"6.824/labrpc/tcp"
	"6.824/main/internal/secure"
	"6.824/main/pow/internal/links"
	"6.824/main/pow/internal/rpc"
	"6.824/main/pow/internal/wallet"
	"6.824/pow"
	"6.824/pow/consensus"
)

// Params returns the constants of the network. As in Bitcoin's regtest, the difficulty is fixed,
// so that blocks come when they are asked for: one takes 4,096 hashes on average.
func Params() *consensus.Params {
	p := consensus.Lab()
	p.Name, p.NoRetarget, p.TimewarpRule = "study", true, false
	p.HalvingInterval = 210_000
	p.MaxFutureTime = 2 * 60 * 60 // blocks that come faster than six a second push the time ahead
	return p.WithGenesis(consensus.LabEpoch, 0x1f0fffff)
}

// limits differ from the defaults for a node that catches up. Most blocks of this network are
// nearly empty, and each reply with blocks costs a round trip and a sync.
var limits = pow.Limits{Poll: 2 * time.Second, Blocks: 128}

// Config describes a node. Where a name or an address is empty, that of the last start holds.
type Config struct {
	Dir       string
	Name      string
	Listen    string // for other nodes
	Advertise string // where they reach Listen
	RPC       string
	Peers     []links.Target // are added as by addnode
	HashRate  float64
	Security  func(name string) (tcp.Security, error)
	Logger    *slog.Logger
}

type daemon struct {
	cfg    Config
	params *consensus.Params
	disk   *files.Dir
	node   *pow.Node
	wallet *wallet.Wallet
	links  *links.Links
	stop   context.CancelCauseFunc // with the reason for a failure, or nil

	mu       sync.Mutex
	settings settings
}

// Folder is the kind of a node's folder. The wallet's keys are the first file in it.
var Folder = datadir.Kind{Command: "pow node",
	Marks: []string{wallet.KeysFile, rpc.NodeFile, "ledger.log.wal"}}

// Run runs a node until ctx ends or its user stops it, or until it fails.
func Run(ctx context.Context, cfg Config) error {
	d := &daemon{cfg: cfg, params: Params()}
	err := Folder.Check(cfg.Dir)
	if err != nil {
		return err
	}
	if d.disk, err = files.Open(cfg.Dir); err != nil {
		return err
	}
	// The cookie is the sign that the node serves. A killed process has left its own.
	removeCookie := func() { os.Remove(d.path(rpc.CookieFile)) }
	removeCookie()
	running, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	d.stop = stop
	err = d.run(running)
	if cause := context.Cause(running); !errors.Is(cause, context.Canceled) {
		err = cmp.Or(cause, err)
	}
	removeCookie()
	if errors.Is(err, wal.ErrHung) { // Close would hang, too
		return err
	}
	return cmp.Or(err, d.disk.Close())
}

func (d *daemon) run(ctx context.Context) error {
	if err := d.loadSettings(); err != nil {
		return err
	}
	security, err := d.cfg.Security(d.settings.Name)
	if err != nil {
		return err
	}
	forPeers, err := listen(security, d.settings.Listen)
	if err != nil {
		return fmt.Errorf("%s: %w", d.origin("listen", d.cfg.Listen), err)
	}
	defer forPeers.Close()
	forUsers, err := listen(security, d.settings.RPC)
	if err != nil {
		return fmt.Errorf("%s: %w", d.origin("rpc", d.cfg.RPC), err)
	}
	defer forUsers.Close()
	d.settings.Listen, d.settings.RPC = forPeers.Addr().String(), forUsers.Addr().String()
	if err := d.startNode(); err != nil {
		return err
	}
	defer d.node.Kill()
	if err := d.startLinks(security); err != nil {
		return err
	}
	if config := secure.ServerTLS(security); config != nil {
		forUsers = tls.NewListener(forUsers, config)
	}
	return d.serve(ctx, forPeers, forUsers)
}

// listen listens on addr. The node needs the same port after a restart, so for port 0 it prefers
// one that no outgoing connection can take meanwhile.
func listen(security tcp.Security, addr string) (net.Listener, error) {
	if host, port, _ := net.SplitHostPort(addr); port == "0" {
		if free, err := freeport.Reserve(1); err == nil {
			if l, err := security.Listen(net.JoinHostPort(host, strconv.Itoa(free))); err == nil {
				return l, nil
			}
		}
	}
	return security.Listen(addr)
}

func (d *daemon) path(file string) string { return filepath.Join(d.cfg.Dir, file) }

func (d *daemon) has(file string) bool {
	_, err := os.Stat(d.path(file))
	return !errors.Is(err, fs.ErrNotExist)
}

// openWallet opens the wallet, or creates one if none of its files is there.
func (d *daemon) openWallet() (err error) {
	isNew, file := !d.has(wallet.KeysFile), d.path(wallet.KeysFile)
	d.wallet, err = wallet.Open(d.params, d.disk)
	switch {
	case isNew && errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%s is missing: restore it from a backup, or for a new wallet, remove "+
			"wallet.wal, too", file)
	case err != nil:
		return fmt.Errorf("the wallet in %s: %w", d.cfg.Dir, err)
	case isNew && d.has(rpc.NodeFile):
		d.cfg.Logger.Warn("new wallet: if this node had one, restore that from a backup",
			"file", file)
	case isNew:
		d.cfg.Logger.Info("new wallet: back it up", "file", file)
	}
	return nil
}

func (d *daemon) startNode() (err error) {
	if err := d.openWallet(); err != nil {
		return err
	}
	var seed [32]byte
	crand.Read(seed[:])
	d.node, err = pow.Make(pow.Config{
		Params: d.params, Name: d.settings.Name, Disk: d.disk, Logger: d.cfg.Logger,
		Rand:     rand.New(rand.NewChaCha8(seed)),
		HashRate: d.cfg.HashRate, Payout: d.wallet.FirstKey(),
		Limits: limits, Observe: d.observe, OmitChain: true,
	})
	d.wallet.Attach(d.node)
	return err
}

func (d *daemon) startLinks(security tcp.Security) (err error) {
	advertise, err := d.settings.advertised()
	if err != nil {
		return err
	}
	d.links, err = links.New(links.Config{Node: d.node, Network: "pow-" + d.params.Name,
		Name: d.settings.Name, Advertise: advertise, Security: security, Logger: d.cfg.Logger})
	if err != nil {
		return err
	}
	for _, t := range d.settings.Peers {
		if err := d.links.Connect(t); err != nil {
			d.links.Close()
			return fmt.Errorf("peer %v, of -peer or %s: %w", t, d.path(rpc.NodeFile), err)
		}
	}
	return nil
}

func (d *daemon) serve(ctx context.Context, forPeers, forUsers net.Listener) error {
	server := rpc.NewServer(d.methods())
	if err := cmp.Or(d.saveSettings(), server.WriteCookie(d.cfg.Dir)); err != nil {
		d.links.Close()
		return err
	}
	d.cfg.Logger.Info("serving", "name", d.settings.Name, "listen", d.settings.Listen,
		"rpc", d.settings.RPC)
	tasks, ctx := errgroup.WithContext(ctx)
	web := server.HTTP()
	web.BaseContext = func(net.Listener) context.Context { return ctx }
	web.ErrorLog = slog.NewLogLogger(d.cfg.Logger.Handler(), slog.LevelWarn)
	tasks.Go(func() error { return d.links.Serve(forPeers) })
	tasks.Go(func() error { return d.watch(ctx) })
	tasks.Go(func() error {
		if err := web.Serve(forUsers); ctx.Err() == nil {
			return err
		}
		return nil
	})
	<-ctx.Done()
	lastReplies, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	web.Shutdown(lastReplies)
	d.links.Close()
	return cmp.Or(tasks.Wait(), d.disk.Err())
}

// watch keeps the wallet up to date, until ctx ends or the disk fails.
func (d *daemon) watch(ctx context.Context) error {
	for {
		if err := cmp.Or(d.disk.Err(), d.wallet.Sync()); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(time.Second):
		}
	}
}

func (d *daemon) observe(e pow.Event) {
	switch log := d.cfg.Logger; e.Kind {
	case pow.Failed:
		d.stop(e.Err)
	case pow.Started:
		log.Info("started", "height", e.Tip.Height, "tip", e.Tip.Hash)
	case pow.Moved:
		if down := len(e.Change.Disconnected); down > 0 {
			log.Info("reorganization", "disconnected", down, "connected", len(e.Change.Connected))
		}
		log.Info("new tip", "height", e.Tip.Height, "tip", e.Tip.Hash)
	case pow.Banned:
		log.Warn("banned", "peer", e.Peer, "err", e.Err)
	}
}
