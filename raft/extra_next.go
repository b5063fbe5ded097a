package raft

// This file lets a service take its messages from the applier by itself, without applyCh.

// Next returns the next message for a service that has given Make no applyCh. This is faster than
// a channel, since the peer hands its messages over in batches. Only one goroutine may call Next.
// If there is no message, or the peer has stopped, ok is false: wait for [Raft.Ready] or
// [Raft.Done].
func (rf *Raft) Next() (msg ApplyMsg, ok bool) {
	msg, raw, ok := rf.NextRaw()
	if raw != nil {
		msg.Command = keepable(raw)
	}
	return msg, ok
}

// NextRaw is like [Raft.Next], but allocates nothing for a command of type [Raw]: it returns that
// in raw, and not in msg. raw is a part of the log. The caller must not modify it, and should not
// keep it.
func (rf *Raft) NextRaw() (msg ApplyMsg, raw Raw, ok bool) {
	if !rf.backlog.usesNext.Load() {
		rf.backlog.usesNext.Store(true)
	}
	a := rf.applier
	ap := a.front()
	if ap == nil || rf.stopping() {
		return ApplyMsg{}, nil, false
	}
	if ap.Snapshot != nil {
		return a.popSnapshot(ap), nil, true
	}
	index, e := a.popEntry(ap)
	if raw = rawOf(e); raw == nil {
		msg, ok = a.commandMsg(index, e)
		return msg, nil, ok
	}
	rf.noteApplied()
	return ApplyMsg{CommandValid: true, CommandIndex: index}, raw, true
}

// Ready returns a channel that receives a value when [Raft.Next] may have more messages.
func (rf *Raft) Ready() <-chan struct{} { return rf.applier.wake }
