package shardkv

import (
	"context"
	"errors"
	"time"

	"6.824/raft/rsm"
	"6.824/raft/rsm/service"
)

// This file has the work of a group's leader. A shard moves by three kinds of log entries, whose
// effects are in states.go:
//
//  1. Both groups log the new configuration: adoptNext.
//  2. The old owner sends the shard in pieces, and the new owner logs each: send, receive.
//  3. When the new owner has all pieces, the old owner logs the deletion of its copy: handOver.
//
// If a request or a reply of step 2 is lost, the old owner can't tell which. It keeps its copy,
// which it does not serve, and sends the piece again. The new owner ignores a piece that it has
// already, and repeats how far it has come. So a lost reply to the last piece only delays step 3:
// the new owner serves the shard meanwhile, and the repeated piece does not undo its writes.
//
// The guard looks for an operator's mistakes, such as a group that runs on a backup. Unless it
// finds one, it allows every step and changes nothing, so you need not follow its calls.

const (
	// pollInterval is the interval at which a leader asks the controller for the next
	// configuration. A token in configHint makes it ask earlier.
	pollInterval = 100 * time.Millisecond
	// retryInterval is the pause between two attempts to hand over a shard.
	retryInterval = 15 * time.Millisecond
)

// followConfigs adopts the configurations in order while this server leads. It runs until Kill.
func (kv *ShardKV) followConfigs() {
	for kv.isAliveAfterPause() {
		err := kv.adoptNext(kv.view.Load())
		if err == nil {
			continue // the next configuration may exist already
		}
		kv.guard.notAdopted(err)
		kv.await(kv.configHint, pollInterval)
	}
}

var errMoving = errors.New("shards of the present configuration are still moving")

// adoptNext asks the controller for the configuration after that of v, once all moves of v are
// over, and logs it. It returns nil when machine.configure has run.
func (kv *ShardKV) adoptNext(v *view) error {
	if !kv.leads() {
		return rsm.ErrWrongLeader
	}
	if !settled(v.states) {
		kv.commitEarlierEntries() // one of them may be the end of a move
		return errMoving
	}
	next, err := kv.guard.query(v, v.config.Num+1) // the controller's Query
	if err != nil {
		return err // most often, there is no such configuration yet
	}
	entry := op{Kind: configure, Config: next}
	if err := kv.guard.approve(&entry); err != nil {
		return err
	}
	_, err = kv.rsm.Propose(kv.ctx, entry)
	return err
}

// commitEarlierEntries has Raft commit what earlier leaders have logged. Raft does that only along
// with an entry of the current term (Raft extended, §5.4.2). A read makes it append one, if there
// is none yet.
func (kv *ShardKV) commitEarlierEntries() {
	kv.rsm.Read(kv.ctx, func() {})
}

// handOver sends shard i to its new owner whenever the shard is Leaving and this server leads.
// Once the new owner has the whole shard, handOver logs the deletion of this group's copy. Each
// shard has its own goroutine for this, until Kill, so that no shard waits for another.
func (kv *ShardKV) handOver(i int) {
	for kv.isAliveAfterPause() {
		v := kv.view.Load()
		if v.states[i] != Leaving {
			kv.await(kv.leavingHint[i], noTimeout)
			continue
		}
		sent := kv.guard.maySend(v) && kv.send(v, i) == nil
		if !sent {
			kv.pause(retryInterval)
			continue
		}
		// If this entry is lost, the shard stays Leaving, and the next leader repeats both steps.
		kv.rsm.Propose(kv.ctx, op{Kind: forget, Shard: i, Num: v.config.Num})
	}
}

// send sends the Leaving shard i to its new owner, piece by piece. It returns nil when the new
// owner has the whole shard in its log. Each reply has the position to continue from, which skips
// the pieces that an earlier leader has already sent.
func (kv *ShardKV) send(v *view, i int) (err error) {
	if !kv.leads() {
		return rsm.ErrWrongLeader
	}
	t := kv.newTransfer(v, i)
	for next := (cursor{}); !next.End; {
		if t.obsolete() {
			return errObsolete
		}
		next, err = t.deliver(next)
		if err != nil {
			return err
		}
	}
	return nil
}

// installArgs are the arguments of Install: a piece of a shard that configuration Num moves.
type installArgs struct {
	Num   int
	Shard int
	Piece piece
	To    service.Addressee
	From  origin // for the guard
}

// installReply is the reply of Install. Err is errNotYet if the group has not adopted the
// configuration yet. If Err is OK, Next is where the next piece starts, and Next.End says that the
// group has the whole shard in its log.
type installReply struct {
	Err  Err
	Next cursor
	service.Answer
}

// Install is the RPC handler with which the new owner receives a piece of a shard.
func (kv *ShardKV) Install(args *installArgs, reply *installReply) {
	reply.Answer, reply.Err = service.AnswerOf(nil, kv.me, kv.rf), OK
	if args.Shard < 0 || args.Shard >= nShards {
		reply.Refusal = service.BadOp
		return
	}
	v := *kv.view.Load()
	if kv.guard.admitsPiece(&v, args, reply) {
		kv.receive(&v, args, reply)
		kv.guard.confirmCopy(args, reply)
	}
}

// receive logs a piece of a shard, and replies when machine.install has run. It does not log a
// piece that this group already has or can't accept yet. That is only a shortcut, since the view
// may be out of date: machine.install decides.
func (kv *ShardKV) receive(v *view, args *installArgs, reply *installReply) {
	switch {
	case v.hasReceived(args.Shard, args.Num): // the reply to the last piece may have been lost
		reply.Next.End = true
	case !kv.leads():
		reply.Refusal = service.WrongLeader
	case v.config.Num < args.Num:
		reply.Err = errNotYet
		signal(kv.configHint)
	case v.arrived[args.Shard] != args.Piece.From:
		reply.Next = v.arrived[args.Shard] // an earlier reply was lost, or the sender is new
	default:
		r, err := kv.rsm.Propose(context.Background(), op{Kind: install, Shard: args.Shard,
			Num: args.Num, Piece: args.Piece, Origin: args.From})
		reply.Next, reply.Err, reply.Answer = r.Next, r.Err, service.AnswerOf(err, kv.me, kv.rf)
	}
}
