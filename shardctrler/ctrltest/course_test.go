package ctrltest

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/shardctrler"
)

// seenThrough returns the reference, with a wrapper around each clerk.
func seenThrough(wrap func(Clerk[Config]) Clerk[Config]) Implementation[Config] {
	return Implementation[Config]{
		Server: func(p Peer) Server {
			sc := shardctrler.StartServer(p.Ends, p.Me, p.Persister, p.Simulated)
			p.Serve(sc, sc.Raft())
			return sc
		},
		Clerk: func(d Dialer) Clerk[Config] { return wrap(shardctrler.MakeClerk(d.Ends)) },
	}
}

// keeper shows the shards where they were before the last group left.
type keeper struct{ Clerk[Config] }

func (k keeper) Query(num int) Config {
	config := k.Clerk.Query(num)
	if len(config.Groups) == 0 && config.Num > 0 {
		config.Shards = k.Query(config.Num - 1).Shards
	}
	return config
}

func TestShardsMayStayWithTheLastGroup(t *testing.T) {
	im := seenThrough(func(ck Clerk[Config]) Clerk[Config] { return keeper{ck} })
	fails := func(suite *labtest.Suite) bool {
		i := slices.IndexFunc(suite.Scenarios,
			func(sc labtest.Scenario) bool { return sc.Name == "TestManyAtOnce" })
		sc := suite.Scenarios[i]
		return sim.Run(t, sim.Config{Scenario: sc.Name, Seed: 1, Limit: sc.Limit,
			Patience: time.Minute}, sc.Run).Violation != nil
	}
	require.False(t, fails(Suite(im)))
	require.True(t, fails(Suite(im, labtest.Strict())), "the reference gives them to group 0")
}

// restless shows the shards of configurations with many groups in a new order each time. They stay
// balanced, but more of them move than necessary.
type restless struct {
	Clerk[Config]
	from int // groups
}

func (r restless) Query(num int) Config {
	config := r.Clerk.Query(num)
	if len(config.Groups) >= r.from {
		n := config.Num % len(config.Shards)
		copy(config.Shards[:], slices.Concat(config.Shards[n:], config.Shards[:n]))
	}
	return config
}

// Only TestMinimalAgain of the course can tell how many shards move, and it has three groups.
func TestNeedlessMovesAreBeyondTheCourse(t *testing.T) {
	for from, want := range map[int][]int64{3: {1, 1, 0}, 4: {1, 1}} {
		suite := Suite(seenThrough(func(ck Clerk[Config]) Clerk[Config] {
			return restless{ck, from}
		}))
		var beyond []int64 // for each scenario of the course that fails
		for _, sc := range suite.Scenarios {
			if !sc.Course {
				continue
			}
			o := sim.Run(t, sim.Config{Scenario: sc.Name, Seed: 1, Limit: sc.Limit,
				Patience: time.Minute, Course: true}, sc.Run)
			if o.Violation != nil {
				require.Equal(t, asFewShardsAsPossibleMove.Name, o.Violation.Check, sc.Name)
				beyond = append(beyond, o.Counters[contract.BeyondCourse])
			}
		}
		require.Equal(t, want, beyond, "from %d groups", from)
	}
}
