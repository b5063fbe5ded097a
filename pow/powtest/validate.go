package powtest

import (
	"crypto/ed25519"
	"math/big"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

// apply validates a block on top of a chain and connects it. It returns why the block is invalid,
// "" if it is valid.
func (o *oracle) apply(f *followed, b *ledger.Block, hash consensus.Hash,
	at time.Duration) contract.Message {
	p := o.net.Params
	height := len(f.chain)
	if err := o.header(f, &b.Header, hash, at); !err.IsZero() {
		return err
	}
	ids := make([]consensus.Hash, len(b.Txs))
	seen := map[consensus.Hash]bool{}
	for i, t := range b.Txs {
		ids[i] = consensus.DoubleSHA256(t.Append(nil))
		if seen[ids[i]] {
			return contract.Say("it contains a transaction twice (CVE-2012-2459)")
		}
		seen[ids[i]] = true
	}
	if root := merkle(ids); root != b.Header.MerkleRoot {
		return contract.Say("the Merkle root of its body is %v, its header says %v", root,
			b.Header.MerkleRoot)
	}
	if size := len(b.Append(nil)); size > p.MaxBlockBytes {
		return contract.Say("it has %d bytes, which is more than a block may have", size)
	}
	l := link{hash: hash, header: b.Header,
		work:  new(big.Int).Add(f.tip().work, bigWork(b.Header.Bits)),
		spent: map[ledger.OutPoint]coin{}}
	var fees, reward int64
	for i, t := range b.Txs {
		if (i == 0) != (len(t.Inputs) == 0) {
			return contract.Say("transaction %d has %d inputs: the first one, and no other, is a "+
				"coinbase", i, len(t.Inputs))
		}
		if i == 0 && int(t.Height) != height {
			return contract.Say("its coinbase says height %d (BIP 34)", t.Height)
		}
		in, err := o.spend(f, &l, t, ids[i])
		if !err.IsZero() {
			return err
		}
		out, err := f.pay(&l, t, ids[i], i == 0)
		if !err.IsZero() {
			return err
		}
		switch {
		case i == 0:
			reward = out.Int64()
		case in.Cmp(out) < 0:
			return contract.Say("transaction %v spends %v and pays %v", short(ids[i]), in, out)
		default:
			fees += new(big.Int).Sub(in, out).Int64()
		}
	}
	if reward > o.subsidy(height)+fees {
		return contract.Say("its coinbase pays %d, but the subsidy is %d and the fees are %d",
			reward, o.subsidy(height), fees)
	}
	f.chain = append(f.chain, l)
	return contract.Message{}
}

// spend removes the inputs of a transaction from the coins and returns their sum.
func (o *oracle) spend(f *followed, l *link, t *ledger.Tx, id consensus.Hash) (sum *big.Int,
	err contract.Message) {
	p := o.net.Params
	height := len(f.chain)
	sum = new(big.Int)
	for k := range t.Inputs {
		prev := t.Inputs[k].Prev
		c, ok := f.coins[prev]
		if !ok {
			return nil,
				contract.Say(
					"transaction %v spends output %d of transaction %v, which does not exist "+
						"or is spent", short(id), prev.Index, short(prev.Tx))
		}
		if c.coinbase && height-c.height < p.CoinbaseMaturity {
			return nil, contract.Say("it spends a coinbase of height %d", c.height)
		}
		if !o.signed[id] {
			hash := t.SigHash(p)
			if !ed25519.Verify(c.owner[:], hash[:], t.Inputs[k].Signature[:]) {
				return nil, contract.Say("transaction %v is not signed by the coin's owner",
					short(id))
			}
		}
		sum.Add(sum, big.NewInt(c.value))
		delete(f.coins, prev)
		f.total -= c.value
		l.spent[prev] = c
	}
	o.signed[id] = true
	return sum, err
}

// pay adds the outputs of a transaction to the coins and returns their sum.
func (f *followed) pay(l *link, t *ledger.Tx, id consensus.Hash, coinbase bool) (sum *big.Int,
	err contract.Message) {
	sum = new(big.Int)
	for k := range t.Outputs {
		v := int64(t.Outputs[k].Value)
		if v < 0 || v > consensus.MaxMoney {
			return nil, contract.Say("transaction %v pays %d", short(id), v)
		}
		sum.Add(sum, big.NewInt(v))
		at := ledger.OutPoint{Tx: id, Index: uint32(k)}
		if _, exists := f.coins[at]; exists {
			return nil, contract.Say("transaction %v exists twice (BIP 30)", short(id))
		}
		f.coins[at] = coin{v, t.Outputs[k].Owner, len(f.chain), coinbase}
		f.total += v
		l.made = append(l.made, at)
	}
	return sum, err
}

// maxAhead is how wrong a node's date may be: as wrong as the scenarios make it.
const maxAhead = 20 * time.Second

// header validates a header on top of a chain.
func (o *oracle) header(f *followed, h *consensus.Header, hash consensus.Hash,
	at time.Duration) contract.Message {
	p := o.net.Params
	tip := f.tip()
	height := len(f.chain)
	if h.Prev != tip.hash {
		return contract.Say("it builds on %v, but the tip was %v", h.Prev, tip.hash)
	}
	if bits := o.bits(f); h.Bits != bits {
		return contract.Say("its bits are %08x instead of %08x", h.Bits, bits)
	}
	target := bigTarget(h.Bits)
	num := new(big.Int)
	for i := len(hash) - 1; i >= 0; i-- {
		num.Lsh(num, 8).Or(num, big.NewInt(int64(hash[i])))
	}
	if raw := h.Bytes(); num.Cmp(target) > 0 || consensus.DoubleSHA256(raw[:]) != hash {
		return contract.Say("its hash is above the target: there is no work in it")
	}
	var times []uint32
	for i := max(0, height-11); i < height; i++ {
		times = append(times, f.chain[i].header.Time)
	}
	later := 0
	for _, t := range times {
		if t >= h.Time {
			later++
		}
	}
	if later > (len(times)-1)/2 {
		return contract.Say("its time %d is not after the median of %v", h.Time, times)
	}
	if now := o.start.Add(at + maxAhead).Unix(); int64(h.Time) > now+p.MaxFutureTime {
		return contract.Say("its time %d is %d s ahead", h.Time, int64(h.Time)-now)
	}
	if p.TimewarpRule && !p.NoRetarget && height%p.RetargetInterval == 0 &&
		int64(h.Time) < int64(tip.header.Time)-p.TimewarpGrace {
		return contract.Say("a period ends at %d, and the next one begins at %d (BIP 94)",
			tip.header.Time, h.Time)
	}
	return contract.Message{}
}

// bits returns the bits that the header after a chain must have (§4).
func (o *oracle) bits(f *followed) uint32 {
	p := o.net.Params
	height := len(f.chain)
	old := f.tip().header.Bits
	if p.NoRetarget || height%p.RetargetInterval != 0 {
		return old
	}
	span := int64(f.tip().header.Time) - int64(f.chain[height-p.RetargetInterval].header.Time)
	span = min(max(span, p.TargetTimespan/4), p.TargetTimespan*4)
	target := bigTarget(old)
	target.Mul(target, big.NewInt(span)).Quo(target, big.NewInt(p.TargetTimespan))
	if limit := bigTarget(0x207fffff); target.Cmp(limit) > 0 {
		target = limit
	}
	return bigCompact(target)
}

// subsidy returns the new money of a block.
func (o *oracle) subsidy(height int) int64 {
	s := o.net.Params.InitialSubsidy
	for ; height >= o.net.Params.HalvingInterval && s > 0; height -= o.net.Params.HalvingInterval {
		s /= 2
	}
	return s
}

// bigTarget decodes compact bits that stand for a positive number.
func bigTarget(bits uint32) *big.Int {
	t := big.NewInt(int64(bits & 0x7fffff))
	if e := int(bits >> 24); e >= 3 {
		return t.Lsh(t, uint(8*(e-3)))
	} else {
		return t.Rsh(t, uint(8*(3-e)))
	}
}

// bigCompact encodes a number in compact bits: its length in bytes, with room for a clear sign
// bit, and then the three highest of them.
func bigCompact(t *big.Int) uint32 {
	e := t.BitLen()/8 + 1
	if e > 3 {
		t = new(big.Int).Rsh(t, uint(8*(e-3)))
	} else {
		t = new(big.Int).Lsh(t, uint(8*(3-e)))
	}
	return uint32(e)<<24 | uint32(t.Int64())
}

// bigWork returns ⌊2²⁵⁶/(target+1)⌋.
func bigWork(bits uint32) *big.Int {
	t := bigTarget(bits)
	return new(big.Int).Quo(new(big.Int).Lsh(big.NewInt(1), 256), t.Add(t, big.NewInt(1)))
}

// merkle returns the root of the Merkle tree over ids (§7).
func merkle(ids []consensus.Hash) consensus.Hash {
	if len(ids) == 0 {
		return consensus.Hash{}
	}
	for len(ids) > 1 {
		var up []consensus.Hash
		for i := 0; i < len(ids); i += 2 {
			j := min(i+1, len(ids)-1)
			up = append(up, consensus.DoubleSHA256(append(append([]byte(nil), ids[i][:]...),
				ids[j][:]...)))
		}
		ids = up
	}
	return ids[0]
}
