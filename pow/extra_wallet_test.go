package pow_test

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

// A wallet can spend exactly its mature coins that no waiting payment spends. Once a payment has
// confirmed, the payee has the amount, the miner has the fee, and the payer has lost both.
func TestPaymentMovesExactlyAmountAndFee(t *testing.T) {
	const reward, fee = 50 * consensus.Coin, 7
	p := quickNet()
	p.CoinbaseMaturity = 2
	payer, payee, miner := pow.NewWallet(p, []byte("payer")), ledger.Key{1}, ledger.Key{2}
	for _, amount := range []ledger.Amount{1, reward - fee - 1, reward - fee, reward - fee + 1,
		2*reward - fee} {
		node := startAlone(t, pow.Config{Params: p})
		generate(t, node, payer.Key(), 3) // the last reward is not mature
		_, err := payer.Pay(node, payee, 2*reward-fee+1, fee)
		require.ErrorIs(t, err, pow.ErrFunds)

		paid, err := payer.Pay(node, payee, amount, fee)
		require.NoError(t, err)
		require.Len(t, paid.Inputs, int((amount+fee+reward-1)/reward), "no more coins than needed")
		for _, out := range paid.Outputs {
			require.Positive(t, out.Value)
		}
		_, err = payer.Pay(node, payee, reward, fee)
		require.ErrorIs(t, err, pow.ErrFunds, "a waiting payment spends the coin")

		generate(t, node, miner, 1)
		for owner, want := range map[ledger.Key]ledger.Amount{
			payer.Key(): 3*reward - amount - fee, payee: amount, miner: reward + fee,
		} {
			spendable, immature, err := node.Balance(owner)
			require.NoError(t, err)
			require.Equal(t, want, spendable+immature, "after a payment of %v", amount)
		}
		node.Kill()
		_, err = payer.Pay(node, payee, 1, fee)
		require.ErrorIs(t, err, pow.ErrDead)
	}
}

// The node is busy while the payments arrive, so that it finds all of them in its mailbox.
func TestConcurrentPaymentsSpendDifferentCoins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const payments = 5
		payer := pow.NewWallet(quickNet(), []byte("payer"))
		node := startAlone(t, pow.Config{})
		mint(t, node, payer, payments, payments)
		busy := make(chan struct{})
		go node.View(func(*ledger.Chain, *ledger.Pool) { <-busy })
		synctest.Wait()

		errs := make([]error, payments)
		for i := range errs {
			go func() { _, errs[i] = payer.Pay(node, ledger.Key{}, 1000, 10) }()
		}
		synctest.Wait()
		close(busy)
		synctest.Wait()

		require.NoError(t, errors.Join(errs...))
		require.Equal(t, payments, status(t, node).Pool)
	})
}

func TestWalletDraftsNoInvalidAmounts(t *testing.T) {
	payer := pow.NewWallet(quickNet(), []byte("payer"))
	node := startAlone(t, pow.Config{})
	generate(t, node, payer.Key(), 1)
	for _, c := range [][2]ledger.Amount{{0, 1}, {-1, 2}, {2, -1}, {1 << 62, 1 << 62}} {
		paid, err := payer.Pay(node, ledger.Key{}, c[0], c[1])
		require.ErrorContains(t, err, "invalid payment")
		require.Nil(t, paid)
	}
}

const smallCoin = 100_000

// mint gives a wallet one reward, and splits n small coins off it, perTx in each block.
func mint(t testing.TB, node *pow.Node, w *pow.Wallet, n, perTx int) (coins []ledger.OutPoint) {
	generate(t, node, w.Key(), 1)
	var rest ledger.Unspent
	require.NoError(t,
		node.View(func(c *ledger.Chain, _ *ledger.Pool) { rest = c.Coins(w.Key())[0] }))
	for len(coins) < n {
		k := min(perTx, n-len(coins))
		rest.Value -= ledger.Amount(k) * smallCoin
		tx := &ledger.Tx{Inputs: []ledger.Input{{Prev: rest.OutPoint}},
			Outputs: slices.Repeat([]ledger.Output{{Value: smallCoin, Owner: w.Key()}}, 1+k)}
		tx.Outputs[0].Value = rest.Value
		require.NoError(t, w.Sign(tx))
		require.NoError(t, node.Submit(tx))
		generate(t, node, ledger.Key{}, 1)
		rest.Tx = tx.ID()
		for i := range k {
			coins = append(coins, ledger.OutPoint{Tx: rest.Tx, Index: uint32(1 + i)})
		}
	}
	return coins
}

// spend returns a payment of a small coin.
func spend(t testing.TB, w *pow.Wallet, coin ledger.OutPoint, fee ledger.Amount,
	more ...ledger.Output) *ledger.Tx {
	tx := &ledger.Tx{Inputs: []ledger.Input{{Prev: coin}},
		Outputs: append(more, ledger.Output{Value: smallCoin - fee})}
	require.NoError(t, w.Sign(tx))
	return tx
}

func TestFundKeepsTheOrderAndPaysOnlyForItsOutputs(t *testing.T) {
	coins := []ledger.Unspent{{Coin: ledger.Coin{Value: 200}}, {Coin: ledger.Coin{Value: 5000}}}
	coins[1].Index = 1
	for amount, outputs := range map[ledger.Amount]int{1: 2, 200 - 142: 1} {
		tx, err := pow.Fund(ledger.Output{Value: amount}, coins, 1000,
			func(bytes int) ledger.Amount { return ledger.Amount(bytes) })
		require.NoError(t, err)
		require.Equal(t, []ledger.Input{{}}, tx.Inputs)
		require.Len(t, tx.Outputs, outputs)
	}
}

func TestWalletSpendsLargeCoinsIfItMust(t *testing.T) {
	payer := pow.NewWallet(quickNet(), []byte("payer"))
	node := startAlone(t, pow.Config{Pool: ledger.PoolConfig{MaxTxBytes: 2042}})
	mint(t, node, payer, 400, 20)
	paid, err := payer.Pay(node, ledger.Key{}, consensus.Coin, 1)
	require.NoError(t, err)
	require.Len(t, paid.Inputs, 1)

	paid, err = payer.Pay(node, ledger.Key{}, 21*smallCoin, 0)
	require.ErrorIs(t, err, ledger.ErrPoolSize)
	require.ErrorContains(t, err, "2142 bytes, at most 2042")
	require.NotNil(t, paid)
	_, err = payer.Pay(node, ledger.Key{}, 20*smallCoin, 0)
	require.NoError(t, err)
}

func TestPaymentLargerThanThePoolEvictsNothing(t *testing.T) {
	payer := pow.NewWallet(quickNet(), []byte("payer"))
	node := startAlone(t, pow.Config{Pool: ledger.PoolConfig{MaxBytes: 500}})
	coins := mint(t, node, payer, 2, 2)
	require.NoError(t, node.Submit(spend(t, payer, coins[0], 1)))
	large := &ledger.Tx{Inputs: []ledger.Input{{Prev: coins[1]}},
		Outputs: make([]ledger.Output, 10)}
	require.NoError(t, payer.Sign(large))
	require.ErrorContains(t, node.Submit(large), "502 bytes, at most 500")
	require.Equal(t, 1, status(t, node).Pool)
}
