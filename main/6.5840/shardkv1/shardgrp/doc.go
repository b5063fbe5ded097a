// Package shardgrp is one group of servers of the sharded store in package shardkv1. A group
// serves the shards that it has, and freezes, installs and deletes them for a controller.
package shardgrp
