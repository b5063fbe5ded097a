package shardkv

import (
	"time"

	"6.824/raft/rsm/clerk"
)

// A client learns of the controller's new servers from the replies of the old ones, and only a
// group's leader has requests for the controller. But any server may come to lead when the old
// ones are gone. So every server keeps track of the controller's servers.

// trackInterval is how often it does so. Like stuckInterval, it is no multiple of the others.
const trackInterval = 500*time.Millisecond + 13*time.Microsecond

// trackCtrler starts to keep track of the controller's servers, if this server can dial new ones.
func (kv *ShardKV) trackCtrler(c Config) {
	if c.DialCtrler == nil {
		return
	}
	// Any reply names the servers, and that for configuration 0 is the smallest.
	refresh := func() { kv.ctrler.Query(kv.ctx, 0) }
	if c.ListCtrler != nil {
		refresh = func() { kv.ctrler.Learn(c.ListCtrler()) }
		refresh() // the list may be all that this server knows of the controller
	}
	go func() {
		for clerk.Sleep(kv.ctx, trackInterval) == nil {
			refresh()
		}
	}()
}
