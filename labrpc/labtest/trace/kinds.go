package trace

// Values of [Event.Kind] for network events. They are the names of [6.824/labrpc.EventKind].
const (
	KindSent         = "sent"          // a request was sent
	KindTampered     = "tampered"      // a hook modified the message that was just sent
	KindDuplicated   = "duplicated"    // the network duplicated the message that was just sent
	KindDropped      = "dropped"       // a request was lost
	KindHeld         = "held"          // a message is held back at the end of its link
	KindDelivered    = "delivered"     // a request reached its handler
	KindReplied      = "replied"       // a reply was sent
	KindReplyDropped = "reply-dropped" // a reply was lost
	KindIgnored      = "ignored"       // a reply arrived after its call had ended
	KindReturned     = "returned"      // a reply reached the caller
	KindFailed       = "failed"        // a call failed
)

// Values of [Event.Kind] for events of a machine and its disk.
const (
	KindStart   = "start"   // the machine started for the first time
	KindCrash   = "crash"   // the machine crashed, or its process exited
	KindRestart = "restart" // the machine started after a crash
	KindPause   = "pause"   // the machine was paused
	KindResume  = "resume"  // the machine resumed after a pause
	KindReport  = "report"  // the process reported its state
	KindStall   = "stall"   // the simulator began to delay a goroutine
	KindAppend  = "append"  // the process appended to a file
	KindReplace = "replace" // the process replaced files atomically
	KindSync    = "sync"    // the process synced its files
	KindDisk    = "disk"    // a fault replaced the contents of the disk
)

// Exits is the prefix of the Text of a [KindCrash] event if the process exited voluntarily. The
// reason follows the prefix.
const Exits = "exits: "

// Values of [Event.Kind] for events of the scenario, its faults and its clients.
const (
	KindBegan  = "began"  // an injected fault began
	KindEnded  = "ended"  // an injected fault ended
	KindLie    = "lie"    // a Byzantine fault falsified a message
	KindAsked  = "asked"  // a scripted test case asked a node to perform an operation
	KindInvoke = "invoke" // a client's operation began
	KindReturn = "return" // a client's operation ended
	KindNote   = "note"   // the scenario logged a message
)
