package trace

// The kinds of events of the network: see [6.824/labrpc.EventKind].
const (
	KindSent         = "sent"
	KindTampered     = "tampered"
	KindDuplicated   = "duplicated"
	KindDropped      = "dropped"
	KindHeld         = "held"
	KindDelivered    = "delivered"
	KindReplied      = "replied"
	KindReplyDropped = "reply-dropped"
	KindIgnored      = "ignored"
	KindReturned     = "returned"
	KindFailed       = "failed"
)

// The kinds of events of a machine and its disk.
const (
	KindStart   = "start"
	KindCrash   = "crash"
	KindRestart = "restart"
	KindPause   = "pause"
	KindResume  = "resume"
	KindReport  = "report" // a process reports its state
	KindStall   = "stall"  // a goroutine begins to stall
	KindAppend  = "append"
	KindReplace = "replace"
	KindSync    = "sync"
	KindDisk    = "disk" // a fault has exchanged the disk
)

// The kinds of events of the scenario, its faults and its clients.
const (
	KindBegan  = "began"  // a fault begins
	KindEnded  = "ended"  // a fault ends
	KindLie    = "lie"    // a fault has changed a message
	KindAsked  = "asked"  // a case asks a node for an operation
	KindInvoke = "invoke" // a client's operation begins
	KindReturn = "return" // a client's operation ends
	KindNote   = "note"   // the scenario logs something
)

// BusyLoop is the [Event.Finding] of a loop that has long run without blocking.
const BusyLoop = "busy-loop"
