package raft

import (
	"errors"
	"fmt"

	"6.824/raft/consensus"
	"6.824/raft/internal/identity"
)

// An Identity says which server of which cluster a peer is. It is stored on the peer's disk.
type Identity struct {
	Name string // see [Config].Cluster
	// Cluster tells apart clusters of the same name, such as one that was deleted and created
	// again. It is 0 until the peer learns that an entry was committed, and then never changes.
	Cluster uint64
	Server  int
}

// Identity returns the peer's identity. It never waits.
func (rf *Raft) Identity() Identity {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.identity
}

// SenderOf returns the ID of the peer that the arguments of one of Raft's handlers claim to be
// from, or -1 for any other value. It returns an error if they have no header: the handlers
// would take them for a call of the local program, and check nothing. Package 6.824/labrpc/tcp
// compares the ID with the caller's certificate.
func (rf *Raft) SenderOf(args any) (id int, err error) {
	var text string
	switch m := args.(type) {
	case *consensus.RequestVoteArgs:
		id, text = m.CandidateID, m.Header
	case *consensus.AppendEntriesArgs:
		id, text = m.LeaderID, m.Header
	case *consensus.InstallSnapshotArgs:
		id, text = m.LeaderID, m.Header
	case *consensus.TimeoutNowArgs:
		id, text = m.LeaderID, m.Header
	case *readArgs:
		id, text = m.From, m.Header
	case *keepAlive:
		id, text = m.From, "its fields stand in for a header"
	default:
		return -1, nil
	}
	// Package identity decodes the header later, and compares the sender that it names with id.
	if text == "" {
		return 0, errors.New("raft: the request has no header")
	}
	if id < 0 {
		return 0, fmt.Errorf("raft: the request is from server %d", id)
	}
	return id, nil
}

// Mistakes of an operator that stop a peer. The error of [Raft.Err] wraps one and has the details.
var (
	// ErrIdentity means that a disk or an address belongs to another server or cluster.
	ErrIdentity = identity.ErrIdentity
	// ErrLostState means that the disk lacks votes or entries that the server has acknowledged.
	ErrLostState = identity.ErrLostState
	// ErrSettings means that a setting differs from that of the other servers, and must not.
	ErrSettings = identity.ErrSettings
)

// headers gives every message a header that names its cluster, sender and addressee. Package
// identity checks the headers that arrive, to detect wrong addresses and swapped disks.
type headers struct {
	*identity.Checker
	d       *driver
	refused []event // the requests of the current batch that the node must not see
}

// admitRequest reports whether the node may see a request.
func (h *headers) admitRequest(request consensus.Receive, handler *waiter) bool {
	admitted := h.AdmitRequest(request.From, request.Msg)
	if !admitted {
		h.refused = append(h.refused, event{request, handler})
	}
	return admitted
}

// admitResponse reports whether the node may see a response. It tells the node of a call that has
// failed or was refused, for its flow control.
func (h *headers) admitResponse(r response) bool {
	switch {
	case r.reply == nil:
	case identity.IsRefusal(r.reply):
		h.AdmitRefusal(r.from, *identity.HeaderOf(r.reply))
	default:
		return h.AdmitReply(r.from, r.reply)
	}
	h.d.node.Step(h.d.now, consensus.RequestFailed{To: r.from, Msg: r.request})
	return r.reply == nil
}

// addTo adds the headers to the messages in out, and answers the refused requests. writing says
// that a write is still in progress.
func (h *headers) addTo(out *consensus.Output, writing bool) {
	h.BeforeSend(&h.d.published, writing)
	for i := range out.Messages {
		m := &out.Messages[i]
		if shared, ok := m.Msg.(*consensus.RequestVoteArgs); ok {
			m.Msg = new(*shared) // the node uses the same request for all voters
		}
		*identity.HeaderOf(m.Msg) = h.Header(m.To)
	}
	for _, r := range out.Replies {
		h.addToReply(r.Msg, h.d.requests[r.Ref-1].input.(consensus.Receive))
	}
	for _, e := range h.refused {
		request := e.input.(consensus.Receive)
		e.waiter.reply = identity.Refusal(request.Msg)
		h.addToReply(e.waiter.reply, request)
		e.waiter.answer()
	}
	h.refused = nil
}

// addToReply adds the header to a reply, unless a program has called the handler without one.
func (h *headers) addToReply(reply consensus.Message, request consensus.Receive) {
	if *identity.HeaderOf(request.Msg) != "" {
		*identity.HeaderOf(reply) = h.Header(request.From)
	}
}
