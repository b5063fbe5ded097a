package shardkv_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
	"6.824/shardctrler"
	"6.824/shardkv"
)

// These scenarios are about a group whose servers restart while they can't ask the controller.
func init() {
	add := func(name string, run func(*trio), doc string) {
		suite.Add(labtest.Scenario{Name: name, Doc: doc, Seeds: 5, NoAddedFaults: byHand,
			Run: func(w *sim.World) { run(newTrio(w)) }})
	}
	add("TestRestoredBeforeController", restoredBeforeController,
		"a group on a backup serves nothing while the controller is away")
	add("TestRestoredBesideAServer", restoredBesideAServer,
		"a server that has kept running does not vouch for a backup")
	add("TestRestartWithoutController", restartWithoutController,
		"only a group whose servers have all restarted waits for the controller")
}

func TestRestoredBeforeController(t *testing.T) { suite.Test(t) }
func TestRestoredBesideAServer(t *testing.T)    { suite.Test(t) }
func TestRestartWithoutController(t *testing.T) { suite.Test(t) }

// trio is a store with one group of three servers, whose one key has the value "old".
type trio struct {
	*sim.World
	rand   *rand.Rand
	ctrler *pair
	asked  *pair // the controller of the servers that start from now on
	group  *rsmtest.Replicas
	client *shardkv.Client // knows the configuration, and so needs no controller
}

func newTrio(w *sim.World) *trio {
	s := &trio{World: w, rand: w.Rand("trio"), ctrler: newPair(w, "ctrler", 0, nil)}
	s.asked = s.ctrler
	maxRaftState := []int{-1, 1}[s.rand.IntN(2)]
	s.group = rsmtest.NewReplicas(w, "g1", 3, func(p rsmtest.Peer) rsmtest.Server {
		kv := shardkv.StartServer(p.Ends, p.Me, p.Persister, maxRaftState, 1,
			[]*labrpc.ClientEnd{p.Dial(s.asked.Servers[0])}, p.Dial,
			func(c *shardkv.Config) { p.Simulated(&c.Config) })
		p.Serve(kv, kv.Raft())
		return kv
	})
	s.group.Start()
	d := s.ctrler.Dialer("client")
	_, err := shardctrler.NewClient(d.Ends).Join(soon(), map[int][]string{1: s.group.Servers})
	require.NoError(s, err)
	s.client = shardkv.NewClient(d.Ends, d.Dial)
	s.put("old")
	return s
}

// put writes the key, and gives the group time to report that.
func (s *trio) put(value string) {
	_, err := s.client.Put(soon(), "key", value)
	require.NoError(s, err)
	s.Sleep(2 * time.Second)
}

func (s *trio) expect(want string) {
	got, _, err := s.client.Get(soon(), "key")
	require.NoError(s, err)
	require.Equal(s, want, got)
}

// expectSilence checks for a while that the group answers no read and no write.
func (s *trio) expectSilence(d time.Duration) {
	for end := s.Now() + d; s.Now() < end; {
		got, _, err := s.client.Get(within(time.Second), "key")
		require.Error(s, err, "a read has returned %q", got)
		require.NotErrorIs(s, err, shardkv.ErrNotFound)
		_, err = s.client.Put(within(time.Second), "other key", "")
		require.Error(s, err, "a write was acknowledged")
	}
}

func (s *trio) status() shardkv.GroupStatus {
	status, err := s.client.Status(soon(), 1, s.group.Servers)
	require.NoError(s, err)
	return status
}

func (s *trio) images() (images []disk.Image) {
	for _, name := range s.group.Servers {
		images = append(images, s.Machine(name).Disk().Image())
	}
	return images
}

// restore restarts the first servers on images, and returns what all servers had before.
func (s *trio) restore(images []disk.Image) (before []disk.Image) {
	for i := range images {
		s.Machine(s.group.Servers[i]).Crash(disk.Lose)
	}
	s.Sleep(100 * time.Millisecond) // a message that is still on its way would reveal a backup
	before = s.images()
	for i, image := range images {
		s.Machine(s.group.Servers[i]).Disk().Restore(image)
	}
	s.group.Start()
	return before
}

// cutOffController keeps the group from its controller until heal is called.
func (s *trio) cutOffController() (heal func()) {
	return s.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
		return labrpc.Verdict{Drop: m.To == "ctrler/0" && m.From != "client"}
	})
}

func restoredBeforeController(s *trio) {
	backup := s.images()
	s.put("new")
	var comeBack func()
	if s.Seed()%2 == 1 {
		comeBack = s.cutOffController()
	} else { // another store's controller knows nothing against the backup
		s.asked = newPair(s.World, "xctrler", 0, nil)
		comeBack = func() {
			s.asked = s.ctrler
			s.restore(s.images())
		}
	}
	latest := s.restore(backup)
	const span = 6 * time.Second
	s.Inject(fault.Swarm(s.rand, s.group.Servers, span, "churn", "rolling-restarts",
		"random-partitions", "flaky-links", "pauses", "duplicates", "reorder"))
	s.expectSilence(span)
	s.Heal()
	s.expectSilence(4 * time.Second)
	require.Contains(s, s.status().Trouble, "waits for its controller")

	comeBack()
	s.expectSilence(4 * time.Second)
	require.True(s, s.status().Lost)
	s.restore(latest)
	s.expect("new")
}

// Raft would stop the restored servers, so only the stores' own messages reach the third.
func restoredBesideAServer(s *trio) {
	backup := s.images()
	s.put("new")
	s.ctrler.Crash()
	s.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
		ofThird := m.From == "g1/2" || m.To == "g1/2"
		return labrpc.Verdict{Drop: ofThird && m.Method != "ShardKV.Standing"}
	})
	s.restore(backup[:2])
	s.expectSilence(8 * time.Second)
	require.Empty(s, s.status().Trouble, "the third server was not asked")
}

func restartWithoutController(s *trio) {
	heal := s.cutOffController()
	for round, i := range append(s.rand.Perm(3), s.rand.Perm(3)...) {
		s.Machine(s.group.Servers[i]).Reboot()
		s.put(fmt.Sprint(round))
		s.Sleep(time.Second)
	}
	s.group.Crash()
	s.group.Start()
	s.expectSilence(10 * time.Second)
	heal()
	s.expect("5")
}
