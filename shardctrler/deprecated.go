package shardctrler

import (
	"context"

	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
)

// Deprecated: Use func(*rsm.Config).
type Option = func(*rsm.Config)

// Deprecated: Use [clerk.OpenArgs].
type OpenArgs = clerk.OpenArgs

// Deprecated: Use [clerk.OpenReply].
type OpenReply = clerk.OpenReply

// Deprecated: Use the methods of [Client].
type (
	ChangeArgs  = clerk.WriteArgs[op]
	ChangeReply = clerk.ResultReply[result]
)

// Deprecated: Use [Client.UniqueID].
func (c *Client) Number(ctx context.Context) (int64, error) { return c.UniqueID(ctx) }

// Deprecated: Use [Client.Query].
type QueryArgs struct{ Num int }

// Deprecated: Use [Client.Query].
type QueryReply struct {
	Config Config
	clerk.Answer
}

// Query is an RPC handler that reads a configuration.
//
// Deprecated: Use [Client.Query].
func (sc *ShardCtrler) Query(args *QueryArgs, reply *QueryReply) {
	var read clerk.ResultReply[result]
	sc.Read(&clerk.ReadArgs[op]{Op: op{Kind: query, Num: args.Num}}, &read)
	reply.Answer = read.Answer
	if read.Result.Config != nil {
		reply.Config = *read.Result.Config
	}
}
