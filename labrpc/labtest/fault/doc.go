// Package fault describes the failures in a simulated world as data. A [Fault] is one failure with
// a start time and a duration. A [Schedule] is a list of faults that can be printed, saved, edited
// and replayed. A [Generator] makes random schedules, and [Swarm] mixes several generators.
// [Active] applies faults to a [Stage], such as a simulated world.
//
// # Kinds of faults
//
// Each entry ends with the JSON fields that the kind uses besides "at" and "for". A question mark
// marks an optional field. In the descriptions, "these nodes" are the names in the field nodes,
// "these" and "those" are the names in from and to, and "the end" is the end of the fault.
//
//   - backup: these nodes' disks are copied, for a later olddisk (nodes)
//   - clients: these nodes and the clients don't hear each other (nodes)
//   - crash: these nodes crash, and start again at the end (nodes mode?)
//   - crashatwrite: these nodes crash in the middle of their n-th write from now, and start again
//     at the end (nodes n? mode?)
//   - cut: nothing gets from these to those: one way (from to)
//   - failwrites: these nodes' next n writes fail (-1: all); at the end the disk works again, and
//     a node whose write failed restarts without its unsynced writes (nodes n)
//   - hangdisk: these nodes' disks make nothing durable until the end, and report no error
//     (nodes)
//   - hold: what goes this way waits until the end, and then goes on in its order (nodes, or
//     from to)
//   - isolate: these nodes hear nobody, and nobody hears them (nodes)
//   - lie: what these tell those is a little wrong; n chooses what, and how (from to n)
//   - link: what goes this way is lost, duplicated, delayed, reordered, or waits for bandwidth
//     (nodes, or from to conditions)
//   - long-reordering: two of three replies come late, as in the course's network
//   - misroute: what these send to those reaches the machine in nodes instead, as when an address
//     is reused (from to nodes)
//   - olddisk: these nodes restart on their latest backup, if there is one; undone at the end,
//     unless they have written to it (nodes)
//   - partition: names of different groups don't hear each other; one that is in several groups
//     hears all of them, and one that is in none hears everybody (groups)
//   - pause: these nodes stand still, as in a long garbage collection, and go on at the end
//     (nodes)
//   - quorum: these nodes, the links among them and all links of clients are healed, while other
//     faults outlast their time; at the end all faults end (nodes)
//   - restart: these nodes crash, if they are up, and start at once, whatever keeps them down
//     (nodes mode?)
//   - rot: these nodes restart on a disk with a flipped bit, which n chooses; undone at the end,
//     unless they have written to it (nodes n?)
//   - skew: these nodes' clocks advance by pace seconds per second (nodes pace)
//   - slowdisk: these nodes' disks are slow to make writes durable (nodes latency? rate?)
//   - stall: the first goroutine of these nodes that comes to the site stands still until the end;
//     of those that come exactly at the beginning, the n-th (nodes site n?)
//   - stalls: goroutines stand still at one in n visits of a site, and more often at its first
//     visits, each for up to longest (nodes? site? n longest)
//   - twin: each of these nodes has a twin: a second one with its identity and an empty disk,
//     named like it, with a ' at the end (nodes)
//   - unreliable: the network is the course's unreliable one: messages are lost, and requests
//     come late
//   - wipe: these nodes restart on an empty disk; undone at the end, unless they have written to
//     it (nodes)
//   - wrongdisk: these nodes restart on a copy of the disk of the machine in from, and on their
//     own at the end (nodes from)
//   - wrongpeers: these nodes restart with to as their list of peers, and with the right one at
//     the end (nodes to)
package fault
