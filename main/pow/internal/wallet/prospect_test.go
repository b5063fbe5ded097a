package wallet

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

// expectMoney checks the sums of the coins that are not immature, also after a new start.
func (u *user) expectMoney(trusted, pending ledger.Amount) {
	u.t.Helper()
	for range 2 {
		coins, err := u.Coins()
		require.NoError(u.t, err)
		sums := map[bool]ledger.Amount{}
		for _, c := range coins {
			if !c.Immature {
				sums[c.Trusted] += c.Value
			}
		}
		require.Equal(u.t, trusted, sums[true], "trusted")
		require.Equal(u.t, pending, sums[false], "pending")
		u.reopen()
	}
}

// restart gives the user a new node, with the same chain and an empty pool.
func (u *user) restart(pool ledger.PoolConfig) {
	old := &user{Wallet: &Wallet{node: u.node}, name: "old"}
	node, err := pow.Make(pow.Config{Params: params, Name: u.name, Pool: pool,
		Rand: rand.New(rand.NewPCG(3, 4))})
	require.NoError(u.t, err)
	u.t.Cleanup(node.Kill)
	u.node = node
	u.follow(old)
	u.reopen()
}

// spend returns a signed transaction that pays one output.
func (u *user) spend(value ledger.Amount, to ledger.Key, from ledger.OutPoint) *ledger.Tx {
	t := &ledger.Tx{Inputs: []ledger.Input{{Prev: from}},
		Outputs: []ledger.Output{{Value: value, Owner: to}}}
	_, err := u.Sign(t)
	require.NoError(u.t, err)
	return t
}

// choosy is a pool that refuses the wallet's usual fee.
var choosy = ledger.PoolConfig{MinFeeRate: 100 * FeeRate}

func TestPaymentsThatThePoolDoesNotTakeBackArePending(t *testing.T) {
	alice, bob, miner := newUser(t, "alice"), newUser(t, "bob"), newUser(t, "miner")
	alice.mine(1, alice.FirstKey())
	alice.mine(9, nobody)
	miner.follow(alice)
	var last consensus.Hash
	for range 2 {
		for range 20 {
			last = alice.pay(bob.FirstKey(), coin/2)
		}
		alice.mine(1, nobody)
	}
	bob.follow(alice)
	bob.expectMoney(20*coin, 0)
	miner.mine(3, nobody)
	alice.follow(miner)
	bob.follow(miner)
	const change = 30*coin - 40*FeeRate
	alice.expectMoney(0, change)
	bob.expectMoney(0, 20*coin)
	_, err := alice.Send(ledger.Output{Value: coin}, false)
	require.ErrorIs(t, err, pow.ErrFunds)
	require.ErrorContains(t, err, "29.99600000 more are pending")

	alice.mine(1, nobody)
	alice.expectMoney(change, 0)
	alice.mine(1, nobody)
	require.Equal(t, 1, alice.transaction(last).Confirmations)
	bob.follow(alice)
	bob.expectMoney(20*coin, 0)
}

func TestRivalPaymentsCountOnce(t *testing.T) {
	for name, c := range map[string]struct{ fee, trusted, pending ledger.Amount }{
		"neither is in the pool":   {FeeRate, 0, 29*coin - 2*FeeRate},
		"the rival is in the pool": {coin, 49 * coin, 50 * coin},
	} {
		t.Run(name, func(t *testing.T) {
			alice := newUser(t, "alice")
			alice.mine(2, alice.FirstKey())
			alice.mine(9, nobody)
			paid := alice.transaction(alice.pay(nobody, 70*coin))
			alice.pay(nobody, coin)
			alice.restart(choosy)
			alice.expectMoney(0, 29*coin-2*FeeRate)

			rival := alice.spend(50*coin-c.fee, alice.FirstKey(), paid.Inputs[0].Prev)
			alice.learn(rival, rival.ID())
			alice.expectMoney(c.trusted, c.pending)
			_, err := alice.Send(ledger.Output{Value: 60 * coin}, false)
			require.ErrorIs(t, err, pow.ErrFunds)
		})
	}
}

// Neither the parent of the payment to Bob nor the rivals concern his wallet.
func TestReceivedPaymentIsPendingOnlyWhileItIsValid(t *testing.T) {
	for _, rivalOf := range []string{"payment", "parent"} {
		alice, bob := newUser(t, "alice"), newUser(t, "bob")
		alice.mine(1, alice.FirstKey())
		alice.mine(9, nobody)
		bob.follow(alice)
		coins, err := alice.Coins()
		require.NoError(t, err)
		parent := alice.spend(49*coin, alice.FirstKey(), coins[0].OutPoint)
		require.NoError(t, alice.Submit(parent, 0))
		payment := alice.spend(49*coin, bob.FirstKey(), ledger.OutPoint{Tx: parent.ID()})
		require.NoError(t, bob.Submit(parent, 0))
		require.NoError(t, bob.Submit(payment, 0))
		bob.restart(choosy)

		contested := parent.Inputs[0].Prev
		if rivalOf == "payment" {
			require.NoError(t, bob.Submit(parent, 0))
			bob.expectMoney(0, 49*coin)
			contested = payment.Inputs[0].Prev
		}
		require.NoError(t, bob.Submit(alice.spend(coin, nobody, contested), 0))
		bob.expectMoney(0, 0)
		bob.mine(1, nobody)
		bob.expectMoney(0, 0)
	}
}
