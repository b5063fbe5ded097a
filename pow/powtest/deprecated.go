package powtest

// Deprecated: Use [Implementation].
type Maker func(Peer) (Node, error)
