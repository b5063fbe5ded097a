package pow

import "6.824/labrpc/loop"

// Deprecated: Use [loop.Host].
type Host = loop.Host

// Deprecated: [Node.Announce] has no reply.
type Ack struct{}
