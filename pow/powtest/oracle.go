package powtest

import (
	"maps"
	"math/big"
	"sync"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

var (
	minerOwnBlocksAreValid = checks.Add(sim.Check{
		Name:  "a miner's own blocks are valid",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §5, step 3",
	})
	nodeFindsValidChainOnDisk = checks.Add(sim.Check{
		Name:  "a node finds a valid chain on its disk",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §5",
	})
	crashTakesNothingBack = checks.Add(sim.Check{
		Name:  "a crash takes nothing back",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §5",
	})
	reorgStartsAtTip = checks.Add(sim.Check{
		Name:  "a reorganization disconnects blocks from the tip down",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §5",
	})
	onlyValidBlocksAreOnChain = checks.Add(sim.Check{
		Name:  "only valid blocks are on a chain",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §5",
	})
	nodeKnowsTip = checks.Add(sim.Check{
		Name:  "a node knows its tip",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §5",
	})
	supplyStaysWithinSchedule = checks.Add(sim.Check{
		Name:  "the supply stays within the schedule",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §6",
	})
)

// oracle follows the chain of every full node, block by block. It validates with its own rules,
// which are written a second time, in math/big and plain maps, so that it does not share a mistake
// with what it checks. Nodes report each move, and the oracle sees the reports in the order of the
// record.
type oracle struct {
	net    *network
	start  time.Time
	mu     sync.Mutex
	blocks map[consensus.Hash]*ledger.Block // every block that a node has connected
	follow map[string]*followed
	signed map[consensus.Hash]bool      // transactions whose signatures are valid
	banned map[string]map[string]string // the reason, by banned peer and banning node
	failed map[*sim.Process]error       // the error with which the node in a process has stopped
}

// followed is a node's chain and coins, as the oracle computes them.
type followed struct {
	chain []link // by height; genesis has no block
	coins map[ledger.OutPoint]coin
	total int64
	most  *big.Int // the most work that the node's chain has ever had
}

// link is a block of a followed chain, with what it takes to disconnect it.
type link struct {
	hash   consensus.Hash
	header consensus.Header
	work   *big.Int
	spent  map[ledger.OutPoint]coin
	made   []ledger.OutPoint
}

type coin struct {
	value    int64
	owner    ledger.Key
	height   int
	coinbase bool
}

// move is a pow.Event as the record holds it.
type move struct {
	Kind         string
	Tip          consensus.Hash
	Height       int
	Supply       int64
	Disconnected []consensus.Hash
	Connected    []consensus.Hash
	Peer         string
	Err          string
}

func newOracle(n *network) *oracle {
	o := &oracle{net: n, start: time.Now(), blocks: map[consensus.Hash]*ledger.Block{},
		follow: map[string]*followed{}, signed: map[consensus.Hash]bool{},
		banned: map[string]map[string]string{}, failed: map[*sim.Process]error{}}
	n.OnEvent(func(e sim.Event) {
		if m, ok := e.State.(move); ok && !n.Failed() {
			o.check(e, m)
		}
	})
	return o
}

// observer returns the Observe function of a node, which turns its events into reports.
func (o *oracle) observer(p *sim.Process) func(pow.Event) {
	return func(e pow.Event) {
		m := move{Kind: string(e.Kind), Supply: int64(e.Supply), Peer: e.Peer}
		if e.Err != nil {
			m.Err = e.Err.Error()
		}
		if e.Tip != nil {
			m.Tip, m.Height = e.Tip.Hash, e.Tip.Height
		}
		o.mu.Lock()
		for _, b := range e.Change.Disconnected {
			m.Disconnected = append(m.Disconnected, b.Hash())
		}
		for _, b := range e.Change.Connected {
			hash := b.Hash()
			m.Connected = append(m.Connected, hash)
			if o.blocks[hash] == nil {
				o.net.Count(countBlocks)
			}
			o.blocks[hash] = b
		}
		if e.Kind == pow.Banned {
			if o.banned[e.Peer] == nil {
				o.banned[e.Peer] = map[string]string{}
			}
			o.banned[e.Peer][p.Name()] = m.Err
		}
		if e.Kind == pow.Failed {
			o.failed[p] = e.Err
		}
		o.mu.Unlock()
		if e.Kind == pow.Failed { // the counter "failed" is the network's
			o.net.Count(countStoppedNodes)
		} else {
			o.net.Count(m.Kind)
		}
		if len(m.Disconnected) > 0 {
			o.net.Count(countReorgs)
			o.net.Signal(eventReorg, p.Name())
		}
		if e.Kind == pow.Mined {
			o.net.Signal(eventBlock, p.Name())
		}
		if e.Kind == pow.Started || e.Kind == pow.Moved || e.Kind == pow.Banned ||
			e.Kind == pow.Mined {
			p.Report(m.Kind, m)
		}
		if e.Kind == pow.Moved {
			logTipChange(p, e.Change)
		}
	}
}

// failure returns the error with which the node in a process has stopped, or nil.
func (o *oracle) failure(p *sim.Process) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.failed[p]
}

// check checks one event.
func (o *oracle) check(e sim.Event, m move) {
	var ok bool
	switch pow.EventKind(m.Kind) {
	case pow.Started:
		ok = o.started(e, m)
	case pow.Moved:
		ok = o.follow[e.Node] != nil && o.moved(e, m)
	case pow.Mined:
		if m.Err != "" {
			o.violate(e, minerOwnBlocksAreValid, contract.Verbatim(m.Err))
		}
	}
	if ok {
		o.compare(e, m)
	}
}

// started follows a node that has read its disk.
func (o *oracle) started(e sim.Event, m move) (ok bool) {
	g := o.net.Params.Genesis
	f := &followed{chain: []link{{hash: g.Hash(), header: g, work: bigWork(g.Bits)}},
		coins: map[ledger.OutPoint]coin{}, most: new(big.Int)}
	before := o.follow[e.Node]
	o.follow[e.Node] = f
	if err := o.connect(f, m.Connected, e.At); !err.IsZero() {
		o.violate(e, nodeFindsValidChainOnDisk, err)
		return false
	}
	if before != nil && f.tip().work.Cmp(before.most) < 0 {
		o.violate(e, crashTakesNothingBack,
			contract.Say("it had a chain with work %v, and starts with work %v at height %d",
				before.most, f.tip().work, m.Height))
		return false
	}
	if before != nil && f.tip().work.Cmp(before.most) == 0 && f.tip().hash != before.tip().hash {
		o.violate(e, tieStaysWithBlockSeenFirst,
			contract.Say("its tip was %v, and it starts with %v, which has the same work",
				before.tip().hash, f.tip().hash))
		return false
	}
	return true
}

// moved follows a node to its next tip.
func (o *oracle) moved(e sim.Event, m move) (ok bool) {
	f := o.follow[e.Node]
	before := f.tip().work
	for _, hash := range m.Disconnected {
		if f.tip().hash != hash {
			o.violate(e, reorgStartsAtTip,
				contract.Say("it disconnects %v, but its tip was %v", short(hash),
					short(f.tip().hash)))
			return false
		}
		f.disconnect()
	}
	if err := o.connect(f, m.Connected, e.At); !err.IsZero() {
		o.violate(e, onlyValidBlocksAreOnChain, err)
		return false
	}
	if f.tip().work.Cmp(before) <= 0 {
		o.violate(e, tipMovesToMoreWork,
			contract.Say(
				"it has switched from a chain with work %v to a chain with work %v and height "+
					"%d", before, f.tip().work, m.Height))
		return false
	}
	return true
}

// compare compares what a node says about its new tip with what the oracle has computed.
func (o *oracle) compare(e sim.Event, m move) {
	f := o.follow[e.Node]
	tip := f.tip()
	if tip.work.Cmp(f.most) > 0 {
		f.most = tip.work
	}
	if tip.hash != m.Tip || len(f.chain)-1 != m.Height {
		o.violate(e, nodeKnowsTip,
			contract.Say("it reports %v at height %d, but its moves lead to %v at height %d",
				m.Tip, m.Height, tip.hash, len(f.chain)-1))
	}
	if f.total != m.Supply {
		o.violate(e, noMoneyIsMadeOrLost,
			contract.Say("it counts %d in coins, but the blocks of its chain add up to %d",
				m.Supply, f.total))
	}
	var schedule int64
	for h := 1; h < len(f.chain); h++ {
		schedule += o.subsidy(h)
	}
	if f.total > schedule {
		o.violate(e, supplyStaysWithinSchedule,
			contract.Say(
				"all coins add up to %d at height %d, but the reward schedule allows only %d",
				f.total, m.Height, schedule))
	}
}

func (o *oracle) violate(e sim.Event, check sim.Check, text contract.Message) {
	o.net.FailCheck(check, "%s: %s", e.Node, text)
}

// connect appends blocks to a chain and returns why one of them is invalid, if one is.
func (o *oracle) connect(f *followed, hashes []consensus.Hash, at time.Duration) contract.Message {
	for _, hash := range hashes {
		o.mu.Lock()
		b := o.blocks[hash]
		o.mu.Unlock()
		if err := o.apply(f, b, hash, at); !err.IsZero() {
			return contract.Say("block %v at height %d is invalid: %s", short(hash),
				len(f.chain), err)
		}
	}
	return contract.Message{}
}

func (f *followed) tip() link { return f.chain[len(f.chain)-1] }

// disconnect removes the last block and its effects.
func (f *followed) disconnect() {
	l := f.tip()
	for _, p := range l.made {
		f.total -= f.coins[p].value
		delete(f.coins, p)
	}
	for p, c := range l.spent {
		f.coins[p] = c
		f.total += c.value
	}
	// Coins that the block both made and spent exist neither before nor after it.
	for _, p := range l.made {
		if c, ok := f.coins[p]; ok {
			f.total -= c.value
			delete(f.coins, p)
		}
	}
	f.chain = f.chain[:len(f.chain)-1]
}

// forgetBans forgets which nodes have banned a peer.
func (o *oracle) forgetBans(peer string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	delete(o.banned, peer)
}

// reasons returns why nodes have banned a peer, by the node's name.
func (o *oracle) reasons(peer string) map[string]string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return maps.Clone(o.banned[peer])
}
