// Package pow implements a proof-of-work ledger: nodes that neither know nor trust one another
// agree on a chain of blocks, because the valid chain with the most work wins (Nakamoto, "Bitcoin:
// A Peer-to-Peer Electronic Cash System", 2008).
//
// # The algorithm
//
// algorithm.go has the six steps of the paper's §5, and TOUR.md follows a block and a
// reorganization through them. Four files connect the steps:
//
//	miner.go       repeats steps 2 and 3 at the node's hash rate
//	blockrelay.go  carries a block from step 4 at one node to step 5 at the next
//	headersync.go  fetches the headers that a node has missed
//	txrelay.go     carries a transaction from step 1 at one node to step 1 at the next
//
// The rules that step 5 applies are in other packages. Each is a plain state machine for one
// goroutine, without clock, network or randomness. The time is a parameter, in Unix seconds.
//
//	ledger      transactions and coins (§2), the chain with the most work, reorganizations (§5)
//	headers     the tree of all known headers, forks included (§3)
//	consensus   Bitcoin's exact arithmetic: targets and work (§4), rewards (§6), Merkle roots (§7)
//	mining      the search for a nonce (§4)
//
// Package powtest is the test suite. It attacks and crashes nodes, and checks each new tip.
//
// # The rest of the node
//
//	node.go      the node's state, its start and its end
//	loop.go      its event loop
//	messages.go  the protocol
//	config.go    its settings
//	events.go    what it tells its user
//
// # Hardening
//
// The paper leaves out slow links, and attacks on a node's memory, disk and time. The algorithm can
// be read without the defenses against them, which wrap it: they screen each message before the
// files above see it, and decide when a request is sent. extra_node.go lists their state.
//
//	extra_serve.go     the RPC handlers, which bound the cost of each call
//	extra_requests.go  timeouts, backoff, and far peers
//	extra_blocks.go    screens announced headers, and spreads the download of blocks
//	extra_presync.go   stores a peer's headers only once they have shown enough work
//	extra_txrelay.go   queues announced transactions, and keeps orphaned and rejected ones
//	extra_callers.go   recognizes which peer has sent a message
//	extra_bans.go      ignores peers that lie
//	extra_loop.go      lets replies overtake a flood
//
// The mechanisms that need no node are below internal. The other files extra_*.go are for the
// node's user and operator: peers, queries, the wallet, and warnings.
//
// A peer is heard however long its round trip is, as long as the transport delivers its replies.
// But no peer keeps the node from asking another one for a block for longer than
// [Limits].RequestTime. So a block may be downloaded from each of the peers whose round trips take
// over half of that time.
//
// No honest peer can be framed. Anybody can send a message in a peer's name, so incoming messages
// never get a peer banned. Only a reply to the node's own request does, because only the peer can
// have sent that reply. A peer whose reply no honest node would send is banned for an hour. A peer
// that does not answer is retried with exponential backoff. Being behind, having lost a block, or
// sending less than was requested is no misbehavior.
//
// No honest peer can be drowned out by a flood either, because each has a rate limit of its own.
//
// An event takes at most a few milliseconds on the loop. Signatures are verified on all cores
// outside the loop, a fast miner searches on its own goroutine, and replies are encoded on the
// caller's. All queues are bounded, by [Limits] and [ledger.PoolConfig], and a peer's data reaches
// the disk only with a proof of work. Three things do hold up the loop for longer: a
// reorganization takes as long as all its blocks together, all coins are written to the disk every
// thousandth block, and the disk is synced for each new tip.
//
// # Mistakes and broken disks
//
// A node refuses to start on a damaged disk, or on one of another network or with other rules. It
// stops with the reason in [Node.Err] if a read or a write fails, or hangs for a minute. The call
// that needed the disk returns an error, and so do all later ones. A wiped or outdated disk, or
// another node's, only costs the time to catch up. Peers of another network are ignored.
//
// A node refuses blocks that are dated too far ahead of its clock, and warns once for each peer
// that sends them. It can't tell whose clock is wrong. A node whose clock is ahead notices
// nothing, but its peers name it in their warnings. A node reads the date only when it starts.
//
// There is no peer discovery: a node talks only to the peers in its [Config], and to those of
// [Node.AddPeer].
//
// The command main/pow runs these nodes as processes, simulates networks of them, and verifies
// files of real headers and blocks.
//
// # Running it under faults
//
// From the root of the repository, with more seeds, or with one seed and more faults:
//
//	go test ./pow -v -run TestConverge -lab.seeds=20
//	go test ./pow -v -run TestConverge -lab.seed=7 -lab.inject=drop=30%,crash=10s
package pow
