package pow_test

import (
	"bytes"
	"math"
	"slices"

	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/headers"
)

// verifyHeaders gives the node's headers to the verifier of files, which has a chain of its own.
// That must accept them, from genesis and from a checkpoint, and refuse a file that is damaged.
func (v *visit) verifyHeaders(status pow.Status) {
	const size = consensus.HeaderSize
	file := v.cfg.Params.Genesis.Append(nil)
	for _, block := range v.chain {
		file = block.Header.Append(file)
	}
	verify := func(file []byte, from int) (*headers.Chain, error) {
		start := headers.Start{Height: from}
		return headers.VerifyFrom(bytes.NewReader(file[from*size:]), v.cfg.Params, math.MaxUint32,
			start)
	}

	for _, from := range []int{0, status.Height / 2} {
		chain, err := verify(file, from)
		v.expectError("VerifyFrom", err, nil)
		_, tip := chain.Tip()
		v.expect("the verified tip", tip, status.Tip)
		v.expect("the verified height", chain.Height(), status.Height)
		if chain.From() == 0 {
			v.expect("the verified work", chain.Work(), status.Work)
		}
	}

	_, err := verify(file[:len(file)-1], 0)
	v.expectError("VerifyFrom of a truncated file", err, headers.ErrTruncated)
	if status.Height >= 2 {
		chain, err := verify(slices.Delete(file, size, 2*size), 0)
		v.expect("the success of a file without block 1", err == nil, false)
		v.expect("the verified height of that file", chain.Height(), 0)
	}
}
