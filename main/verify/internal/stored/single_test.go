package stored

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/kvraft"
	"6.824/labrpc"
	"6.824/shardctrler"
)

// testdata/single has the disks of services of one server, which releases wrote through the
// course's API: a put and an append for each of 100 keys, and the joins of five groups.
func TestSingleServersOpen(t *testing.T) {
	for _, release := range []string{"184a5fc5", "599c6425", "33380b72", "3be58358", "08ad94e6",
		"fe66a795", "5710c6de"} {
		t.Run(release, func(t *testing.T) { openSingleServers(t, "testdata/single/"+release) })
	}
}

func openSingleServers(t *testing.T, dir string) {
	serve := func(c *cluster, name string, s server) []*labrpc.ClientEnd {
		c.servers[name] = s
		rpcs := labrpc.MakeServer()
		rpcs.AddService(labrpc.MakeService(s))
		c.net.AddServer(name, rpcs)
		return []*labrpc.ClientEnd{c.end(name)}
	}
	withCluster(t, dir, func(t *testing.T, c *cluster) {
		// A clerk waits for ever for a server that refuses its disk.
		timeout := time.AfterFunc(time.Minute, func() { panic("no answer in a virtual minute") })
		defer timeout.Stop()
		alone := []*labrpc.ClientEnd{nil}
		for name, limit := range map[string]int{"kv-log": -1, "kv-snapshot": 1000} {
			kv := kvraft.StartKVServer(alone, 0, c.disk(name), limit)
			ck := kvraft.MakeClerk(serve(c, name, kv))
			for i := range 100 {
				key := fmt.Sprint("k", i)
				require.Equal(t, "值"+key, ck.Get(key), name)
			}
		}
		ctrl := shardctrler.StartServer(alone, 0, c.disk("ctrl"))
		config := shardctrler.MakeClerk(serve(c, "ctrl", ctrl)).Query(-1)
		require.Equal(t, 5, config.Num)
		require.Equal(t, map[int][]string{1: {"s1"}, 2: {"s2"}, 3: {"s3"}, 4: {"s4"}, 5: {"s5"}},
			config.Groups)
	})
}
