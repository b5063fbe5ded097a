package kvraft

import (
	"6.824/kvraft/store"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
)

// Deprecated: Use func(*rsm.Config).
type Option = func(*rsm.Config)

// Deprecated: Use [clerk.OpenArgs].
type OpenArgs = clerk.OpenArgs

// Deprecated: Use [clerk.OpenReply].
type OpenReply = clerk.OpenReply

// Deprecated: Use [clerk.Answer].
type Answer = clerk.Answer

// Deprecated: Use [clerk.ReadArgs].
type ReadArgs = clerk.ReadArgs[store.Op]

// Deprecated: Use [clerk.WriteArgs].
type WriteArgs = clerk.WriteArgs[store.Op]

// Deprecated: Use [clerk.ResultReply].
type Reply = clerk.ResultReply[store.Result]
