// Package fault describes the failures in a simulated world as data. A [Fault] is one failure with
// a start time and a duration. A [Schedule] is a list of faults that can be printed, saved, edited
// and replayed. A [Generator] makes random schedules, and [Swarm] mixes several generators.
// An [Aim] is a fault that finds its victim during the run. [Active] applies faults to a [Stage],
// such as a simulated world.
//
// # Kinds of faults
//
// Each entry ends with the JSON fields that the kind uses besides "at" and "for". A question mark
// marks an optional field. In the descriptions, "these nodes" are the names in the field nodes,
// "the senders" are the names in from, "the receivers" are those in to, and "the end" is the end
// of the fault. The kinds that select links also take the field method: see [Fault.Method].
//
//   - backup: these nodes' disks are copied, for a later olddisk (nodes)
//   - clients: these nodes are cut off from the clients, but not from other nodes (nodes)
//   - crash: these nodes crash, and start again at the end (nodes mode?)
//   - crashatwrite: these nodes crash in the middle of their n-th write from now, and start again
//     at the end (nodes n? mode?)
//   - cut: no message gets from the senders to the receivers; the other direction still works
//     (from to)
//   - failwrites: these nodes' next n writes fail (-1: all); at the end the disk works again, and
//     a node whose write failed restarts without its unsynced writes (nodes n)
//   - hangdisk: these nodes' disks make nothing durable until the end, and report no error
//     (nodes)
//   - hold: messages on the selected links are held until the end, and then delivered in order
//     (nodes, or from to)
//   - isolate: these nodes can neither send nor receive (nodes)
//   - lie: messages from the senders to the receivers are falsified; n selects which field
//     changes, and how (from to n)
//   - link: messages on the selected links are lost, duplicated, delayed or reordered, or have
//     limited bandwidth (nodes, or from to conditions)
//   - long-reordering: two of three replies come late, as in the course's network
//   - misroute: messages from the senders to the receivers reach the machine in nodes instead, as
//     when an address is reused (from to nodes)
//   - olddisk: these nodes restart on their latest backup, if there is one; undone at the end,
//     unless they have written to it (nodes)
//   - partition: no message gets from one group to another; a node that is in several groups
//     reaches all of them, and a node that is in none reaches everybody (groups)
//   - pause: these nodes stand still, as in a long garbage collection, and go on at the end
//     (nodes)
//   - quorum: these nodes, the links among them and all links of clients are healed, and the
//     faults elsewhere stay active; all faults stop at the end (nodes)
//   - restart: these nodes crash, if they are up, and start at once, whatever keeps them down
//     (nodes mode?)
//   - rot: these nodes restart on a disk with a flipped bit, which n chooses; undone at the end,
//     unless they have written to it (nodes n?)
//   - skew: these nodes' clocks advance by pace seconds per second (nodes pace)
//   - slowdisk: these nodes' disks are slow to make writes durable (nodes latency? rate?)
//   - stall: the first goroutine of these nodes to reach the site, a place in the code, is
//     suspended until the end; if several reach it just as the fault begins, n selects one (nodes
//     site n?)
//   - stalls: a goroutine is suspended at about one in n visits of a site, and more often at the
//     site's first visits; longest is the maximum duration (nodes? site? n longest)
//   - twin: each node gets a twin, a second machine with the same identity and an empty disk; the
//     twin's name ends in ' (nodes)
//   - unreliable: the network is the course's unreliable one: messages are lost, and requests
//     come late
//   - wipe: these nodes restart on an empty disk; undone at the end, unless they have written to
//     it (nodes)
//   - wrongdisk: these nodes restart on a copy of the disk of the machine in from, and on their
//     own at the end (nodes from)
//   - wrongpeers: these nodes restart with the receivers as their list of peers, and again with
//     the right list at the end (nodes to)
package fault
