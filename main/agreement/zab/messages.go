package zab

import "6.824/main/agreement/step"

// The messages of the three phases, by the paper's names.
type (
	// CEpoch is CEPOCH(f.p), which opens a channel to a prospective leader (step f.1.1).
	CEpoch struct {
		Packet
		AcceptedEpoch uint64
	}
	// NewEpoch is NEWEPOCH(e'), a proposal to ignore all earlier leaders (step ℓ.1.1).
	NewEpoch struct {
		Packet
		Epoch uint64
	}
	// AckEpoch is ACK-E(f.a, h_f). Of the history it tells only where it ends (step f.1.2).
	AckEpoch struct {
		Packet
		Standing Standing
	}
	// NewLeader is NEWLEADER(e', I_e'). Of the history it has only what the follower lacks (step
	// ℓ.2.1).
	NewLeader struct {
		Packet
		Epoch uint64
		Sync  Sync
	}
	// AckLeader is ACK-LD (step f.2.1).
	AckLeader struct {
		Packet
		Last Zxid // of the history that the follower has accepted
	}
	// CommitLeader is COMMIT-LD: the follower may deliver its history up to a transaction (step
	// ℓ.2.2).
	CommitLeader struct {
		Packet
		Zxid Zxid
	}
	// Propose is the proposal of a transaction (step ℓ.3.1).
	Propose struct {
		Packet
		Txn Txn
	}
	// Ack says that the follower has accepted everything up to a transaction (step f.3.2).
	Ack struct {
		Packet
		Zxid Zxid
	}
	// Commit says that a quorum has accepted everything up to a transaction (step ℓ.3.2).
	Commit struct {
		Packet
		Zxid Zxid
	}
)

// Notification is what a replica tells all others while it looks for a leader. A leader answers it
// with its own.
type Notification struct {
	From     step.ID
	Leading  bool
	Standing Standing
	Unheard  uint64 // bit i is set if the sender has no recent notification from replica i
}
