package pow

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
	"6.824/pow/mining"
)

var update = flag.Bool("update", false, "rewrite testdata/transcripts with what happens now")

// TestTranscripts plays the scripts in testdata/transcripts, and compares what happens with what
// is written there. See the README.md beside them.
func TestTranscripts(t *testing.T) {
	files, err := filepath.Glob("testdata/transcripts/*.txt")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		want, err := os.ReadFile(file)
		require.NoError(t, err)
		var got string
		synctest.Test(t, func(t *testing.T) { got = play(t, string(want)) })
		if *update {
			require.NoError(t, os.WriteFile(file, []byte(got), 0o644))
			continue
		}
		require.Equal(t, string(want), got,
			"if the change is intended: go test ./pow -run Transcripts -update")
	}
}

// play runs a script. It returns the same text, with what the commands print now.
func play(t *testing.T, script string) string {
	net := labrpc.NewNetwork(labrpc.Options{Seed: 1, Settle: synctest.Wait})
	defer net.Cleanup()
	net.SetDefault(labrpc.Conditions{Delay: labrpc.Constant(10 * time.Millisecond)})
	p := &player{t: t, net: net, names: map[consensus.Hash]string{}}
	commands := map[string]func(nodes []string){"start": p.start, "mine": p.mine, "tree": p.tree}
	for line := range strings.SplitSeq(strings.TrimSuffix(script, "\n"), "\n") {
		if line == "" || line[0] == '#' {
			p.printf("%s", line)
		} else if command, ok := strings.CutPrefix(line, "> "); ok {
			p.printf("%s", line)
			args := strings.Fields(command)
			require.Contains(t, commands, args[0])
			commands[args[0]](args[1:])
		} // else it is old output
	}
	for _, n := range p.nodes {
		n.Kill()
	}
	return p.text.String()
}

type player struct {
	t     *testing.T
	net   *labrpc.Network
	nodes []*Node

	mu    sync.Mutex
	text  strings.Builder
	names map[consensus.Hash]string // of blocks
}

func (p *player) printf(format string, args ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	fmt.Fprintf(&p.text, format+"\n", args...)
}

// start starts the nodes of the network.
func (p *player) start(names []string) {
	params := consensus.Lab()
	p.names[params.Genesis.Hash()] = "genesis"
	for i, name := range names {
		cfg := Config{
			Params: params, Name: name, Rand: rand.New(rand.NewPCG(1, uint64(i))),
			Limits:  Limits{Poll: 1e6 * time.Hour}, // polls would only add noise
			Observe: func(e Event) { p.observe(name, e) },
		}
		for _, peer := range names {
			if peer != name {
				cfg.Peers = append(cfg.Peers, Peer{peer, p.net.Dial(name, peer)})
			}
		}
		n, err := Make(cfg)
		require.NoError(p.t, err)
		server := labrpc.MakeServer()
		server.AddService(labrpc.MakeService(n))
		p.net.AddServer(name, server)
		p.nodes = append(p.nodes, n)
	}
	time.Sleep(time.Minute) // for their handshakes
	labrpc.OnRequest(p.net, func(m *labrpc.Message, a *AnnounceArgs) (v labrpc.Verdict) {
		p.printf("%s → %s  I have %s", m.From, m.To, p.namesOf(consensus.DoubleSHA256(a.Header)))
		return v
	})
	labrpc.OnRequest(p.net, func(m *labrpc.Message, a *GetBlocksArgs) (v labrpc.Verdict) {
		p.printf("%s → %s  send me %s", m.From, m.To, p.namesOf(a.Hashes...))
		return v
	})
}

func (p *player) namesOf(hashes ...consensus.Hash) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	var names []string
	for _, h := range hashes {
		names = append(names, p.names[h])
	}
	return strings.Join(names, " and ")
}

func (p *player) observe(name string, e Event) {
	var off, on []consensus.Hash
	for _, b := range e.Change.Disconnected {
		off = append(off, b.Hash())
	}
	for _, b := range e.Change.Connected {
		on = append(on, b.Hash())
	}
	switch {
	case e.Kind == Moved && len(off) > 0:
		p.printf("%s      drops %s, adds %s", name, p.namesOf(off...), p.namesOf(on...))
	case e.Kind == Moved && strings.HasSuffix(p.namesOf(on...), "-"+name):
		p.printf("%s      finds %s", name, p.namesOf(on...))
	case e.Kind == Moved:
		p.printf("%s      adds %s", name, p.namesOf(on...))
	case e.Kind != Started:
		p.printf("%s      %s: %v", name, e.Kind, e.Err)
	}
}

// mine has each of the named nodes find a block, at the same moment, and waits until the blocks
// have spread.
func (p *player) mine(names []string) {
	for _, n := range p.nodes {
		if !slices.Contains(names, n.cfg.Name) {
			continue
		}
		require.NoError(p.t, n.onLoop(func() error {
			b := n.pool.Template(n.cfg.Payout, []byte(n.cfg.Name), n.unixTime())
			target, _, _ := consensus.DecodeCompact(b.Header.Bits)
			b.Header.Nonce, _, _ = mining.NewSearch(b.Header, target).Run(0, 1<<32)
			p.mu.Lock()
			p.names[b.Hash()] = fmt.Sprintf("%d-%s", n.chain.Height()+1, n.cfg.Name)
			p.mu.Unlock()
			return n.acceptBlocks(ledger.Checked(n.cfg.Params, b))
		}))
	}
	time.Sleep(time.Minute)
}

// tree draws the blocks that the nodes know, and where the tip of each node is.
func (p *player) tree([]string) {
	children := map[*headers.Entry][]*headers.Entry{}
	tips := map[consensus.Hash][]string{}
	var genesis *headers.Entry
	for _, n := range p.nodes {
		require.NoError(p.t, n.View(func(c *ledger.Chain, _ *ledger.Pool) {
			tips[c.Tip().Hash] = append(tips[c.Tip().Hash], n.cfg.Name)
		}))
	}
	require.NoError(p.t, p.nodes[0].View(func(c *ledger.Chain, _ *ledger.Pool) {
		genesis = c.Tree().Genesis()
		for hash := range p.names {
			e := c.Tree().Get(hash)
			require.NotNil(p.t, e, "%s has not heard of %s", p.nodes[0].cfg.Name, p.names[hash])
			if e != genesis {
				children[e.Parent()] = append(children[e.Parent()], e)
			}
		}
	}))
	var draw func(e *headers.Entry, first, rest string)
	draw = func(e *headers.Entry, first, rest string) {
		line := first + p.names[e.Hash]
		if at := tips[e.Hash]; at != nil {
			line += "   ← the tip of " + strings.Join(at, ", ")
		}
		p.printf("%s", line)
		below := children[e]
		slices.SortFunc(below, func(a, b *headers.Entry) int {
			return strings.Compare(p.names[a.Hash], p.names[b.Hash])
		})
		for i, c := range below {
			if i < len(below)-1 {
				draw(c, rest+"├─ ", rest+"│  ")
			} else {
				draw(c, rest+"└─ ", rest+"   ")
			}
		}
	}
	draw(genesis, "", "")
}
