package consensus

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// The constants of the networks, but for genesis, as in Bitcoin Core's kernel/chainparams.cpp.
func TestConstantsOfNetworks(t *testing.T) {
	const main = "00000000ffffffffffffffffffffffffffffffffffffffffffffffffffffffff"
	for want, p := range map[string]*Params{
		"main f9beb4d9 1d00ffff, late 0, bip94 false false, retarget true, halving 210000, " +
			"bip34 227931, segwit 481824, [{227931 2} {363725 3} {388381 4}]": MainNet(),
		"testnet3 0b110907 1d00ffff, late 1200, bip94 false false, retarget true, " +
			"halving 210000, bip34 21111, segwit 834624, " +
			"[{21111 2} {330776 3} {581885 4}]": TestNet3(),
		"testnet4 1c163f28 1d00ffff, late 1200, bip94 true true, retarget true, halving 210000, " +
			"bip34 1, segwit 1, [{1 4}]": TestNet4(),
		"signet 0a03cf40 1e0377ae, late 0, bip94 false false, retarget true, halving 210000, " +
			"bip34 1, segwit 1, [{1 4}]": SigNet(),
		"regtest fabfb5da 207fffff, late 0, bip94 false false, retarget false, halving 150, " +
			"bip34 1, segwit 1, [{1 4}]": BitcoinRegTest(),
		"regtest f9beb4d9 207fffff, late 0, bip94 false false, retarget false, halving 150, " +
			"bip34 227931, segwit 481824, []": RegTest(),
	} {
		require.Equal(t, want, fmt.Sprintf("%s %x %x, late %d, bip94 %t %t, retarget %t, "+
			"halving %d, bip34 %d, segwit %d, %v", p.Name, p.Magic,
			EncodeCompact(p.PowLimit, false),
			p.MinDifficultyAfter, p.RetargetFromFirst, p.TimewarpRule, !p.NoRetarget,
			p.HalvingInterval, p.BIP34Height, p.SegwitHeight, p.MinVersions))
	}
	require.Equal(t, "PowLimit="+main, MainNet().Rules()[0])
}

// Each constant is among the rules, unless it may change during a network's life.
func TestRulesNameEveryConstant(t *testing.T) {
	names := []string{"Name", "Genesis", "MaxFutureTime", "BIP54Height", "MinVersions", "Magic",
		"BIP34Height", "SegwitHeight"}
	for _, rule := range Lab().Rules() {
		name, _, _ := strings.Cut(rule, "=")
		names = append(names, name)
	}
	for field := range reflect.TypeFor[Params]().Fields() {
		require.Contains(t, names, field.Name)
	}
}

func TestGenesisHasTheFirstNonceThatWorks(t *testing.T) {
	p := Lab()
	h := p.Genesis
	for h.Nonce = 0; p.CheckWork(&h, h.Hash()) != nil; {
		h.Nonce++
	}
	require.Equal(t, p.Genesis, h)
	require.Zero(t, p.WithGenesis(1, 0x2080ffff).Genesis.Nonce, "no nonce meets invalid bits")
}

func TestHashMayEqualItsTarget(t *testing.T) {
	p := Lab()
	p.MinDifficultyAfter = 20
	at := Context{Height: 1, PrevTime: 100, Bits: 0x2000ffff, Now: 100}
	at.Target, _ = p.Target(at.Bits)
	for _, h := range []Header{{Time: 120, Bits: at.Bits}, {Time: 121, Bits: 0x207fffff}} {
		target, _ := p.Target(h.Bits)
		above, _ := target.Add(Uint256From(1))
		require.NoError(t, p.CheckWork(&h, target.Bytes()))
		require.NoError(t, p.CheckHeader(&h, target.Bytes(), &at))
		require.ErrorIs(t, p.CheckWork(&h, above.Bytes()), ErrHighHash)
		require.ErrorIs(t, p.CheckHeader(&h, above.Bytes(), &at), ErrHighHash)
	}
}

// Each rule of time applies at its own heights only, and to the second.
func TestWhereRulesOfTimeApply(t *testing.T) {
	const prev, begin = 50_000, 45_000
	for _, bip94 := range []bool{false, true} {
		for _, bip54 := range []int{0, 19, 20, 21} {
			p := Lab()
			p.TimewarpRule, p.BIP54Height = bip94, bip54
			for height := 18; height <= 21; height++ {
				at := Context{Height: height, PrevTime: prev, PeriodTime: begin, Now: prev}
				active := bip54 > 0 && height >= bip54
				for _, time := range []uint32{
					prev - 7201, prev - 7200, begin - 1, begin, prev - 11, prev - 10,
				} {
					var want error
					switch {
					case height == 20 && (bip94 && time < prev-10 || active && time < prev-7200):
						want = ErrTimeWarp
					case height == 19 && active && time < begin:
						want = ErrPeriodEnd
					}
					require.ErrorIs(t, p.checkTime(time, &at), want)
				}
			}
		}
	}
}

func TestMedianOfAnyNumberOfTimes(t *testing.T) {
	var times []uint32
	for i := range uint32(30) {
		times = append(times, i*7%13)
		last := slices.Sorted(slices.Values(times[max(0, len(times)-MedianSpan):]))
		require.Equal(t, last[len(last)/2], MedianTime(times))
	}
}

func TestCompactFormsOfEverySize(t *testing.T) {
	for exponent := range uint32(37) {
		for _, mantissa := range []uint32{0, 1, 0x80, 0xff, 0x100, 0xffff, 0x10000, 0x7fffff} {
			checkCompact(t, exponent<<24|mantissa)
			checkCompact(t, exponent<<24|mantissa|0x800000)
		}
	}
}

func TestExtremeConstants(t *testing.T) {
	var none Params
	require.False(t, none.IsRetarget(0))
	none.InitialSubsidy = 1
	require.Zero(t, none.Subsidy(0))
	require.Zero(t, none.Supply(5))

	rich := Params{InitialSubsidy: math.MaxInt64, HalvingInterval: 1}
	require.EqualValues(t, 1, rich.Subsidy(62))
	require.Zero(t, rich.Subsidy(63))
	require.Zero(t, rich.Supply(-1))
	require.EqualValues(t, int64(math.MaxInt64), rich.Supply(1))
	rich.InitialSubsidy, rich.HalvingInterval = math.MaxInt64/2, 3
	require.EqualValues(t, int64(math.MaxInt64-1), rich.Supply(1))
	require.EqualValues(t, int64(math.MaxInt64), rich.Supply(2))
}

func TestTextsOfErrors(t *testing.T) {
	block, cause := Hash{1}, errors.New("cause")
	named := "block " + block.String()
	for want, e := range map[string]RuleError{
		"high-hash":                       {Height: -1},
		"high-hash: detail: cause":        {Height: -1, Detail: "detail", Cause: cause},
		"height 0: high-hash":             {},
		named + ": high-hash":             {Height: -1, Block: block},
		named + " at height 0: high-hash": {Block: block},
	} {
		e.Rule = ErrHighHash
		require.EqualError(t, &e, want)
		require.NotContains(t, e.Unwrap(), nil)
		require.Equal(t, e.Cause != nil, errors.Is(&e, cause))
		require.Equal(t, e.Height >= 0, Locate(&e, 7, Hash{}) == error(&e))
	}
	require.Equal(t, "[Class(-1) invalid mutated early orphan known policy Class(6)]",
		fmt.Sprint([]Class{-1, Invalid, Mutated, Early, Orphan, Known, Policy, Policy + 1}))
}
