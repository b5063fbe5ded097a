// Package shardkv is a key/value store that is divided among groups of servers, the course's last
// lab since 2025. Groups join and leave, and shards move between them, while clients go on. In
// contrast to package 6.824/shardkv, the groups know nothing of configurations: controllers move
// the shards, and any controller may die or lose its connection at any moment.
//
// # A change
//
// Package shardctrler has the controller. The record that says which group has which shard is in a
// store with versions, package kvsrv. A change from one configuration to the next takes these
// steps:
//
//	put the next configuration beside the current one     (unless another controller was faster)
//	for each shard that moves:
//	    FreezeShard at its old group, which returns its content and serves it no more
//	    InstallShard at its new group, which serves it from now on
//	    DeleteShard at its old group
//	put the next configuration in place of the current one
//
// If a controller disappears between two of them, the next one finds both configurations in the
// record and takes all steps again. Several controllers may even take them at once.
//
// # Why that is safe
//
// Each request to a group has the number of the configuration, and package shardgrp answers by
// four rules:
//
//   - A request with a lower number than the shard's last one is refused: its controller has been
//     superseded, whether it knows that or not.
//   - A repeated request changes nothing. In particular, a shard that was installed is not
//     installed again, since clients have written to it.
//   - A group that freezes a shard again returns the same content, or nothing if it has deleted
//     the shard: then the new group has it.
//   - All of this is in the group's log, and in its snapshots.
//
// So a shard is served by one group at most, and its content is at one group at least.
//
// Clients need no numbers. A put names the version of the key that it replaces, and versions move
// with their shard. So a put that is repeated at another group has no second effect, but a client
// that gets ErrVersion there can't know whether the reason is its own first attempt: [Clerk.Put]
// returns ErrMaybe.
//
// Package shardtest is the suite. Below it is tinyshard, the same store as a student might write
// it, with the mistakes that students make.
package shardkv
