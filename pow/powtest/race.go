package powtest

import (
	"encoding/binary"
	"math"
	"math/rand/v2"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/pow/consensus"
	"6.824/pow/headers"
)

var (
	raceWithTiesLost = checks.Add(sim.Check{
		Name:  "a race with ties lost",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §11",
	})
	raceWithTiesWon = checks.Add(sim.Check{
		Name:  "a race with ties won",
		Kind:  contract.Safety,
		Paper: "Rosenfeld, §3",
	})
	raceOnTreeOfHeaders = checks.Add(sim.Check{
		Name:  "a race on a tree of headers",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §5, §11",
	})
	paperTableIsRight = checks.Add(sim.Check{
		Name:  "the paper's table",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §11",
	})
)

// strict returns the probability that an attacker with a share q of the hash power, who starts
// when a payment is made, ever gets strictly ahead of a chain that confirms it z times.
func strict(q float64, z int) float64 { return catchUp(q, z, 1) }

// Rosenfeld returns the probability that an attacker with a share q of the hash power undoes a
// payment with z confirmations, if it wins ties ("Analysis of Hashrate-Based Double-Spending",
// 2012, §3).
func Rosenfeld(q float64, z int) float64 { return catchUp(q, z, 0) }

func catchUp(q float64, z, ahead int) float64 {
	p := 1 - q
	// nb is the probability that the attacker has k blocks when the others have z: the negative
	// binomial distribution.
	sum := 0.0
	nb := math.Pow(p, float64(z))
	mass := 0.0
	for k := 0; k < z+ahead; k++ {
		sum += nb * math.Pow(q/p, float64(z+ahead-k))
		mass += nb
		nb *= q * float64(z+k) / float64(k+1)
	}
	return sum + 1 - mass
}

// Nakamoto returns the same by the formula of the whitepaper (§11), which takes the attacker's
// progress for a Poisson variable.
func Nakamoto(q float64, z int) float64 {
	p := 1 - q
	lambda := float64(z) * q / p
	sum := 1.0
	poisson := math.Exp(-lambda)
	for k := 0; k <= z; k++ {
		sum -= poisson * (1 - math.Pow(q/p, float64(z-k)))
		poisson *= lambda / float64(k+1)
	}
	return sum
}

// hopeless returns how many blocks behind an attacker gives up. The chance of a minority to catch
// up with k blocks is (q/p)ᵏ, and that of a majority to fall behind by k blocks is (p/q)ᵏ: below
// 10⁻⁹. With half of the power no attacker needs to give up, but a race can take for ever.
func hopeless(q float64) int {
	return int(math.Ceil(min(1e5, math.Log(1e9)/math.Abs(math.Log(q/(1-q))))))
}

// Races simulates n double spends by an attacker with a share q of the hash power: each starts
// when a payment is made, and must get strictly ahead of a chain that confirms it z times. It
// returns how many succeed.
func Races(r *rand.Rand, q float64, z, n int) (won int) { return races(r, q, z, 1, n) }

// races is Races for an attacker who must get a number of blocks ahead.
func races(r *rand.Rand, q float64, z, ahead, n int) (won int) {
	behind := hopeless(q)
	for honest, lead := 0, 0; ; {
		finders := flips(r, q) // of the next 64 blocks; a 1 stands for the attacker
		for range 64 {
			if finders&1 == 1 {
				lead++
			} else {
				lead--
				honest++
			}
			finders >>= 1
			if honest < z || (-behind < lead && lead < ahead) {
				continue
			}
			if lead >= ahead {
				won++
			}
			n--
			if n == 0 {
				return won
			}
			honest, lead = 0, 0
		}
	}
}

// bestMoment draws one race of [Races]. It returns the lengths of the two branches when the
// attacker first gets ahead of z confirmations or more, or else when it comes closest.
func bestMoment(r *rand.Rand, q float64, z int) (honest, secret int) {
	behind := hopeless(q)
	for h, s := 0, 0; honest == 0 || (secret <= honest && h-s < behind); {
		if r.Float64() < q {
			s++
		} else {
			h++
		}
		if h >= z && (honest == 0 || s-h > secret-honest) {
			honest, secret = h, s
		}
	}
	return honest, secret
}

// flips returns 64 independent bits, each of which is 1 with probability p.
//
// The first bits of the words that it draws are the digits of a random binary fraction, the second
// bits are those of another, and so on. Such a fraction is below p with probability p, and the
// first digit in which the two differ decides that. So each word decides half of the bits that are
// still open, and about eight words decide all of them.
func flips(r *rand.Rand, p float64) (ones uint64) {
	digits := uint64(math.Ldexp(p, 64))
	for open := ^uint64(0); open != 0 && digits != 0; digits <<= 1 {
		word := r.Uint64()
		if digits>>63 == 1 {
			ones |= open &^ word
			open &= word
		} else {
			open &^= word
		}
	}
	return ones
}

// easyTree is a tree of headers where every block has the same work, of about two hashes.
type easyTree struct{ *headers.Tree }

func newEasyTree() easyTree { return easyTree{headers.NewTree(consensus.RegTest())} }

func (t easyTree) add(b easyBlock) {
	if _, err := t.Tree.Add(&b.Header, math.MaxInt64/2); err != nil {
		panic(err) // the header was made here; the kit reports the panic
	}
}

func (t easyTree) best() easyBlock {
	e := t.Best()
	return easyBlock{e.Header, e.Hash, e.Height}
}

// easyBlock is a header for an easyTree, which need not be in one.
type easyBlock struct {
	consensus.Header
	hash   consensus.Hash
	height int
}

// after returns a header that builds on b. The salt makes it unique.
func (b easyBlock) after(salt uint64) easyBlock {
	h := consensus.Header{Version: 4, Prev: b.hash, Time: b.Time + 1, Bits: b.Bits}
	binary.LittleEndian.PutUint64(h.MerkleRoot[:], salt)
	target, _, _ := consensus.DecodeCompact(h.Bits)
	hash := h.Hash()
	for ; hash.Num().Cmp(target) > 0; hash = h.Hash() {
		h.Nonce++
	}
	return easyBlock{h, hash, b.height + 1}
}

// treeRace is a race on the merchant's tree of headers, whose own rule decides ties. The attacker
// shows its blocks when that could move the tip, and no earlier.
func treeRace(r *rand.Rand, q float64, z int) bool {
	t := newEasyTree()
	honest := t.best()
	private := t.best()
	var secret []easyBlock // the attacker's, up to private
	behind := hopeless(q)
	for salt := uint64(0); honest.height < z || private.height <= honest.height; salt++ {
		if honest.height-private.height >= behind {
			break
		}
		if r.Float64() < q {
			private = private.after(salt)
			secret = append(secret, private)
		} else {
			honest = honest.after(salt)
			t.add(honest)
		}
		if honest.height >= z && private.height >= honest.height {
			for _, b := range secret {
				t.add(b)
			}
			secret = nil
			if t.Best().Hash == private.hash {
				return true // the attacker is strictly ahead
			}
		}
	}
	return t.Best().Hash != honest.hash
}

func race(n *network) {
	w := n.World
	r := w.Rand("race")
	for _, v := range []struct {
		q            float64
		z            int
		strict, tied float64
	}{
		{.1, 1, .031111, .2}, {.1, 2, .009511, .056}, {.1, 3, 0, .01712}, {.1, 4, 0, .00546},
		{.1, 5, 0, .00178}, {.1, 6, .000110, .000591}, {.3, 6, .089107, .156450},
	} {
		if (v.strict > 0 && math.Abs(strict(v.q, v.z)-v.strict) > 6e-7) ||
			math.Abs(Rosenfeld(v.q, v.z)-v.tied) > 6e-6 {
			w.FailCheck(closedFormIsRight, "q=%v z=%d: %.7f and %.7f, not %v and %v",
				v.q, v.z, strict(v.q, v.z), Rosenfeld(v.q, v.z), v.strict, v.tied)
		}
		const trials = 200_000
		within(w, raceWithTiesLost, races(r, v.q, v.z, 1, trials), trials,
			strict(v.q, v.z))
		within(w, raceWithTiesWon, races(r, v.q, v.z, 0, trials), trials,
			Rosenfeld(v.q, v.z))
	}
	for _, v := range []struct {
		q float64
		z int
	}{{.1, 1}, {.3, 2}, {.3, 6}} {
		const trials = 1500
		hits := 0
		for range trials {
			if treeRace(r, v.q, v.z) {
				hits++
			}
		}
		within(w, raceOnTreeOfHeaders, hits, trials, strict(v.q, v.z))

		const drawn = 20_000 // as for TestAttacker
		hits = 0
		for range drawn {
			if honest, secret := bestMoment(r, v.q, v.z); secret > honest {
				hits++
			}
		}
		within(w, raceWithTiesLost, hits, drawn, strict(v.q, v.z))
	}
	w.AtLeast(countTrials, 2_800_000)
}

func nakamotoTable(n *network) {
	w := n.World
	for z, want := range []float64{1, .2045873, .0509779, .0131722, .0034552, .0009137, .0002428} {
		if got := Nakamoto(.1, z); math.Abs(got-want) > 6e-8 {
			w.FailCheck(paperTableIsRight, "q=0.1 z=%d: %.7f, not %.7f", z, got, want)
		}
		w.Annotate("", "an attacker with 10%% overtakes %d confirmations with probability %.7f",
			z, want)
		w.Count(countRows)
	}
	w.AtLeast(countRows, 7)
}
