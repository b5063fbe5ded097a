package stake

import "6.824/main/agreement/auth"

// What a validator reports.
type (
	// Added is a new block in its tree.
	Added struct {
		ID    auth.Digest
		Block *Block
	}
	// Refused is a block that breaks the rules.
	Refused struct {
		Block  *Block
		Reason string
	}
	// Declined is a change of the validators that it will not put into a block.
	Declined struct {
		Change Change
		Reason string
	}
	// Voted is a vote that it casts.
	Voted struct{ Vote Vote }
	// Justified is a link that has justified its target.
	Justified struct {
		Link       Link
		Block      auth.Digest // that has the last votes
		Dynasty    int         // of the target
		Validators []Validator // of the chain
	}
	// Head is the chain that it follows now.
	Head struct {
		Block     auth.Digest
		Justified Checkpoint // the latest on that chain
	}
	// Finalized is its latest finalized checkpoint, with the blocks that are final because of
	// that.
	Finalized struct {
		Checkpoint Checkpoint
		Height     int // of the checkpoint
		Blocks     []auth.Digest
	}
	// Guilty names a validator that has signed slashable votes.
	Guilty struct{ Evidence Evidence }
)
