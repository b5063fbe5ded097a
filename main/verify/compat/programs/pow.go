package main

import (
	"context"
	"time"

	"6.824/pow"
	"6.824/pow/consensus"
)

// downloadBlocks mines a block for each operation, and then waits until a new node has them all.
func downloadBlocks(w *world) error {
	params := consensus.RegTest()
	start := func(me int, name, peer string) (*pow.Node, error) {
		node, err := pow.Make(pow.Config{Params: params, Name: name, Rand: seeded(me),
			Peers: []pow.Peer{{Name: peer, End: w.net.Dial(name, peer)}}})
		if err == nil {
			w.serve(name, node)
		}
		return node, err
	}
	miner, err := start(0, "miner", "newcomer")
	if err != nil {
		return err
	}
	payout := pow.NewWallet(params, []byte("secret")).Key()
	var tip consensus.Hash
	err = w.eachRound(func() (err error) {
		tip, err = miner.Generate(context.Background(), payout)
		return err
	})
	if err != nil {
		return err
	}
	w.began = time.Now()
	newcomer, err := start(1, "newcomer", "miner")
	if err != nil {
		return err
	}
	await(func() bool {
		status, err := newcomer.Status()
		return err == nil && status.Tip == tip
	})
	return nil
}
