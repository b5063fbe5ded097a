package ledgerplay

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"6.824/main/lab/internal/play"
	"6.824/pow/consensus"
)

// Limits on how much of the workbench (the user's private chain) is sent to the page.
const (
	maxVisibleBlocks   = 24
	maxVisibleAttempts = 60
)

// A blockView describes a block on the workbench, which may be invalid.
type blockView struct {
	Height      int           `json:"height"`
	Miner       string        `json:"miner"`
	Reward      float64       `json:"reward"`
	Note        string        `json:"note"`
	Payments    []paymentView `json:"payments,omitempty"`
	Nonce       uint32        `json:"nonce"`
	ParentHash  string        `json:"prev"`
	Hash        string        `json:"hash"`
	Target      string        `json:"target"`
	Work        uint64        `json:"work"`
	MeetsTarget bool          `json:"fits"`
	IsLinked    bool          `json:"linked"` // whether ParentHash matches the preceding block
	BrokenRule  string        `json:"rule"`   // "" if the block is valid
}

// An attemptView describes one nonce that was tried during a search.
type attemptView struct {
	Nonce       uint32 `json:"nonce"`
	HashPrefix  string `json:"hash"`
	MeetsTarget bool   `json:"fits"`
}

// describeBlocks describes the last blocks of the private chain.
func (w *workbench) describeBlocks() []blockView {
	var views []blockView
	for i := max(0, len(w.blocks)-maxVisibleBlocks); i < len(w.blocks); i++ {
		block := w.blocks[i]
		height := i + 1
		parentHash := w.net.params.Genesis.Hash()
		if i > 0 {
			parentHash = w.blocks[i-1].Hash()
		}
		views = append(views, blockView{
			Height:      height,
			Miner:       w.net.minerName(block),
			Reward:      float64(block.Txs[0].Outputs[0].Value) / consensus.Coin,
			Note:        w.notes[height],
			Payments:    w.net.describePayments(block),
			Nonce:       block.Header.Nonce,
			ParentHash:  block.Header.Prev.String(),
			Hash:        block.Hash().String(),
			Target:      formatTarget(decodeTarget(block.Header.Bits)),
			Work:        blockWork(block.Header.Bits),
			MeetsTarget: w.net.meetsTarget(&block.Header),
			IsLinked:    block.Header.Prev == parentHash,
			BrokenRule:  brokenRule(w.blockErrors[i]),
		})
	}
	return views
}

// describeAttempts describes the last attempts of a search that tried the nonces 0 to
// numAttempts-1.
func (w *workbench) describeAttempts(header consensus.Header, numAttempts uint64) []attemptView {
	const hashDigits = 4
	var views []attemptView
	first := numAttempts - min(numAttempts, maxVisibleAttempts)
	for nonce := first; nonce < numAttempts; nonce++ {
		header.Nonce = uint32(nonce)
		views = append(views, attemptView{
			Nonce:       header.Nonce,
			HashPrefix:  header.Hash().String()[:hashDigits],
			MeetsTarget: w.net.meetsTarget(&header),
		})
	}
	return views
}

// preview shows the effect of an edit without applying it, so that the page can update the hashes
// on each keystroke without recording an action. If amount is positive, the edit changes the
// user's payment in the block at height. Otherwise it changes the block's note. The result has one
// row per visible block, with the block's new hash and validity.
func (w *workbench) preview(height int, note string, amount int) play.Panel {
	scratch := workbench{net: w.net, blocks: slices.Clone(w.blocks), notes: maps.Clone(w.notes)}
	if amount > 0 {
		scratch.setPaymentAmount(height, amount)
	} else {
		scratch.setNote(height, note)
	}

	var panel play.Panel
	for _, block := range scratch.describeBlocks() {
		row := play.LiteralCells(block.Hash, block.MeetsTarget, block.IsLinked, block.BrokenRule)
		panel.Rows = append(panel.Rows, row)
	}
	return panel
}

// formatTarget formats a target as 64 hex digits, so that it lines up with a hash.
func formatTarget(target consensus.Uint256) string {
	return fmt.Sprintf("%016x%016x%016x%016x", target[3], target[2], target[1], target[0])
}

// brokenRule returns Bitcoin Core's name for the consensus rule that err reports. For any other
// error it returns the message, and for nil it returns "".
func brokenRule(err error) string {
	if err == nil {
		return ""
	}
	if rule, ok := errors.AsType[*consensus.Rule](err); ok {
		return rule.Name
	}
	return err.Error()
}
