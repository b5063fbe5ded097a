package wallet

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labgob/wal/files"
	"6.824/labrpc"
	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

const coin = consensus.Coin

// lookahead is small, since keys are slow to derive under the race detector.
const lookahead = 20

var params = consensus.Lab()

// user has a node and a wallet.
type user struct {
	*Wallet
	t    *testing.T
	name string
	disk *files.Dir
}

func newUser(t *testing.T, name string) *user {
	disk, err := files.Open(t.TempDir())
	require.NoError(t, err)
	t.Cleanup(func() { disk.Close() })
	node, err := pow.Make(pow.Config{Params: params, Name: name,
		Rand: rand.New(rand.NewPCG(1, 2))})
	require.NoError(t, err)
	t.Cleanup(node.Kill)
	u := &user{&Wallet{node: node}, t, name, disk}
	u.reopen()
	return u
}

func (u *user) reopen() {
	w, err := open(params, u.disk, lookahead)
	require.NoError(u.t, err)
	w.Attach(u.node)
	u.Wallet = w
}

func (u *user) newKey() ledger.Key {
	key, _, err := u.NewKey()
	require.NoError(u.t, err)
	return key
}

func (u *user) mine(blocks int, to ledger.Key) {
	for range blocks {
		_, err := u.node.Generate(u.t.Context(), to)
		require.NoError(u.t, err)
	}
}

// follow fetches another's chain, which must have more work.
func (u *user) follow(other *user) {
	net, server := labrpc.MakeNetwork(), labrpc.MakeServer()
	defer net.Cleanup()
	server.AddService(labrpc.MakeService(other.node))
	net.AddServer(other.name, server)
	require.NoError(u.t,
		u.node.AddPeer(pow.Peer{Name: other.name, End: net.Dial(u.name, other.name)}))
	want, _ := other.node.Status()
	require.Eventually(u.t, func() bool {
		got, _ := u.node.Status()
		return got.Tip == want.Tip
	}, time.Minute, time.Millisecond)
	require.NoError(u.t, u.node.RemovePeer(other.name))
}

func (u *user) pay(to ledger.Key, value ledger.Amount) consensus.Hash {
	id, err := u.Send(ledger.Output{Value: value, Owner: to}, false)
	require.NoError(u.t, err)
	return id
}

func (u *user) balance() (sum ledger.Amount) {
	coins, err := u.Coins()
	require.NoError(u.t, err)
	for _, c := range coins {
		if c.Spendable() {
			sum += c.Value
		}
	}
	return sum
}

func (u *user) transaction(id consensus.Hash) Transaction {
	t, err := u.Transaction(id)
	require.NoError(u.t, err)
	return t
}

var nobody ledger.Key

func TestPaymentSpendsCoinsOfSeveralKeys(t *testing.T) {
	alice, bob := newUser(t, "alice"), newUser(t, "bob")
	second := alice.newKey()
	alice.mine(1, alice.FirstKey())
	alice.mine(1, second)
	alice.mine(9, nobody)
	alice.reopen()
	bob.follow(alice)
	paid := alice.transaction(alice.pay(bob.FirstKey(), 70*coin))
	alice.reopen()
	require.Equal(t, 30*coin-FeeRate, alice.balance())
	require.NoError(t, bob.Submit(paid.Tx, MaxFeeRate))
	require.Zero(t, bob.balance(), "a stranger's payment counts before it is confirmed")
	bob.mine(1, nobody)
	require.EqualValues(t, int64(70*coin), bob.balance())
}

func TestConflictReachesDescendantsAndOutlastsARestart(t *testing.T) {
	alice, miner := newUser(t, "alice"), newUser(t, "miner")
	alice.mine(1, alice.FirstKey())
	alice.mine(9, nobody)
	miner.follow(alice)
	parent, child := alice.pay(nobody, coin), alice.pay(nobody, coin)
	alice.mine(1, nobody)
	rival := &ledger.Tx{Inputs: []ledger.Input{{Prev: alice.transaction(parent).Inputs[0].Prev}},
		Outputs: []ledger.Output{{Value: 7 * coin, Owner: alice.FirstKey()}}}
	_, err := alice.Sign(rival)
	require.NoError(t, err)
	require.NoError(t, miner.Submit(rival, 0))
	miner.mine(3, nobody)
	alice.follow(miner)
	for range 2 {
		require.Equal(t, -3, alice.transaction(parent).Confirmations)
		require.Equal(t, -3, alice.transaction(child).Confirmations)
		require.EqualValues(t, int64(7*coin), alice.balance())
		alice.reopen()
	}
}

func TestPaymentOfALostRewardFreesItsOtherCoins(t *testing.T) {
	alice, miner := newUser(t, "alice"), newUser(t, "miner")
	alice.mine(1, alice.FirstKey())
	miner.follow(alice)
	alice.mine(1, alice.FirstKey())
	alice.mine(9, nobody)
	alice.pay(nobody, 70*coin)
	miner.mine(12, nobody)
	alice.follow(miner)
	for range 2 {
		require.EqualValues(t, int64(50*coin), alice.balance())
		alice.reopen()
	}
}

// Bob's wallet can't know that Alice's payment came from a reward that is lost.
func TestRawTransactionFreesTheCoinsOfAStuckPayment(t *testing.T) {
	alice, bob, miner := newUser(t, "alice"), newUser(t, "bob"), newUser(t, "miner")
	alice.mine(1, bob.FirstKey())
	miner.follow(alice)
	alice.mine(1, alice.FirstKey())
	alice.mine(9, nobody)
	alice.pay(bob.FirstKey(), 20*coin)
	alice.mine(1, nobody)
	bob.follow(alice)
	stuck := bob.transaction(bob.pay(nobody, 60*coin))
	miner.mine(13, nobody)
	bob.follow(miner)
	bob.expectMoney(0, 50*coin)

	rescue := &ledger.Tx{Inputs: []ledger.Input{{Prev: stuck.Inputs[0].Prev}},
		Outputs: []ledger.Output{{Value: 49 * coin, Owner: bob.FirstKey()}}}
	_, err := bob.Sign(rescue)
	require.NoError(t, err)
	require.NoError(t, bob.Submit(rescue, 0))
	bob.mine(1, nobody)
	require.EqualValues(t, int64(49*coin), bob.balance())
	require.Equal(t, -1, bob.transaction(stuck.ID()).Confirmations)
}

func TestDamagedSeedIsRefused(t *testing.T) {
	alice := newUser(t, "alice")
	b, err := alice.disk.ReadFile(KeysFile)
	require.NoError(t, err)
	at := strings.Index(string(b), `"seed": "`) + len(`"seed": "`)
	b[at] = map[bool]byte{true: 'B', false: 'A'}[b[at] == 'A']
	require.NoError(t, alice.disk.WriteFile(KeysFile, b))
	_, err = Open(params, alice.disk)
	require.ErrorContains(t, err, "the seed is damaged")
}

func TestFeeIsBoundedWhoeverOwnsTheInputs(t *testing.T) {
	alice, bob := newUser(t, "alice"), newUser(t, "bob")
	alice.mine(1, alice.FirstKey())
	alice.mine(9, nobody)
	bob.follow(alice)
	coins, err := alice.Coins()
	require.NoError(t, err)
	tx := &ledger.Tx{Inputs: []ledger.Input{{Prev: coins[0].OutPoint}},
		Outputs: make([]ledger.Output, 1)}
	limit := MaxFeeRate * ledger.Amount(tx.Size()) / 1000
	submit := func(to *user, fee ledger.Amount) error {
		tx.Outputs[0].Value = 50*coin - fee
		_, err := alice.Sign(tx)
		require.NoError(t, err)
		return to.Submit(tx, MaxFeeRate)
	}
	require.ErrorIs(t, submit(alice, limit+1), ErrHighFee)
	require.ErrorIs(t, submit(bob, limit+1), ErrHighFee)
	require.EqualValues(t, int64(50*coin), alice.balance(), "a refused payment was kept")
	require.NoError(t, submit(bob, limit))
}

func TestRewardCountsOnlyWhileItIsMature(t *testing.T) {
	alice, miner := newUser(t, "alice"), newUser(t, "miner")
	alice.mine(1, alice.FirstKey())
	coins, err := alice.Coins()
	require.NoError(t, err)
	expect := func(category Category, amount ledger.Amount) {
		t.Helper()
		reward := alice.transaction(coins[0].Tx)
		require.Equal(t, []Detail{{coins[0].Output, 0, category}}, reward.Details)
		require.Equal(t, amount, reward.Amount)
		require.Equal(t, amount, alice.balance())
	}
	alice.mine(8, nobody)
	expect(Immature, 0)
	_, err = alice.Send(ledger.Output{Value: coin}, false)
	require.ErrorContains(t, err, "rewards of 50.00000000 are immature")
	alice.mine(1, nobody)
	expect(Generate, 50*coin)
	miner.mine(11, nobody)
	alice.follow(miner)
	expect(Orphan, 0)
}

func TestSmallConfirmedCoinsDoNotBlockLargeChange(t *testing.T) {
	alice := newUser(t, "alice")
	alice.mine(1, alice.FirstKey())
	alice.mine(params.CoinbaseMaturity, nobody)
	require.NoError(t, alice.Sync())
	split, err := alice.draft(ledger.Output{Value: 6 * coin}, false)
	require.NoError(t, err)
	split.Outputs = split.Outputs[1:]
	for range 600 {
		split.Outputs = append(split.Outputs,
			ledger.Output{Value: coin / 100, Owner: alice.FirstKey()})
	}
	alice.sign(split)
	require.NoError(t, alice.Submit(split, 0))
	alice.mine(1, alice.FirstKey())
	for range 2 {
		require.Len(t, alice.transaction(alice.pay(nobody, coin*55/10)).Inputs, 1)
	}
	_, err = alice.Send(ledger.Output{Value: alice.balance()}, true)
	require.ErrorContains(t, err, "601 coins take 60144 bytes, at most 50000")
	require.NotContains(t, err.Error(), "immature")
}

func TestFewUnconfirmedCoinsAreSpent(t *testing.T) {
	const unit = coin / 100
	for confirmed, amount := range map[int]ledger.Amount{100: 101 * unit, 600: 505 * unit} {
		alice := newUser(t, "alice")
		alice.mine(1, alice.FirstKey())
		alice.mine(params.CoinbaseMaturity, nobody)
		require.NoError(t, alice.Sync())
		split, err := alice.draft(ledger.Output{Value: coin}, false)
		require.NoError(t, err)
		one := []ledger.Output{{Value: unit, Owner: alice.FirstKey()}}
		two := []ledger.Output{{Value: 2 * unit, Owner: alice.FirstKey()}}
		split.Outputs = append(slices.Repeat(two, 30), slices.Repeat(one, confirmed)...)
		alice.sign(split)
		require.NoError(t, alice.Submit(split, 0))
		alice.mine(1, nobody)
		for i := range uint32(30) {
			tx := &ledger.Tx{Outputs: two,
				Inputs: []ledger.Input{{Prev: ledger.OutPoint{Tx: split.ID(), Index: i}}}}
			alice.sign(tx)
			require.NoError(t, alice.Submit(tx, 0))
		}
		alice.pay(nobody, amount)
	}
}
