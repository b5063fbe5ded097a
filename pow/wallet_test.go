package pow_test

import (
	"testing"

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
