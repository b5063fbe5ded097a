# What the parts of each lab are worth. To use points or tests of your own:
#
#     lab grade -print-parts > parts.yaml
#     lab grade raft -code DIR -parts parts.yaml
#
# The points of a part are divided evenly among its tests. A test earns its share if all its seeds
# pass. tests are names or patterns, with or without the prefix Test; a test belongs to the first
# part that names it. seeds is how many each test runs (default: 50). also is another name of the
# part for -part, unless the course's numbers give it another meaning: in kvraft, 4B is 3B as in
# 2024. needs is an earlier part: if nothing of that works, the tests of this one don't run, and
# earn nothing. The tests Stalls* run at least as many seeds as in lab run.

raft:
  - {part: 2A, also: 3A, what: leader election, points: 15, tests: ["*2A"]}
  - {part: 2B, also: 3B, needs: 2A, what: log, points: 25, tests: ["*2B"]}
  - {part: 2C, also: 3C, needs: 2B, what: persistence, points: 25, tests: ["*2C"]}
  - {part: 2D, also: 3D, needs: 2B, what: log compaction, points: 15, tests: ["*2D"]}
  - {part: networks, needs: 2B, what: "slow, deaf and one-way links", points: 10, seeds: 10,
     tests: [FlappingLink, Bridge, Star, DeafLeader, RefusedVotes, DeposedLeadersAppends,
       DuplicatesAndReordering, LateMessages, LateVotes, VotesOfEarlierTerm, LostReplies,
       OneWayCuts]}
  - {part: beyond, needs: 2B, what: what goes wrong in practice, points: 10, seeds: 5,
     tests: ["*"]}

kvraft:
  - {part: 3A, also: 4B, what: key/value service, points: 60, tests: ["*3A"], seeds: 20}
  - {part: 3B, also: 4C, needs: 3A, what: key/value service with snapshots, points: 30, seeds: 20,
     tests: ["*3B"]}
  - {part: beyond, needs: 3A, what: what goes wrong in practice, points: 10, seeds: 5,
     tests: ["*"]}

shardctrler:
  - {part: 4A, what: the shard controller, points: 80, tests: [Basic, Multi, MinimalAgain]}
  - {part: beyond, needs: 4A, what: what goes wrong in practice, points: 20, seeds: 5,
     tests: ["*"]}

shardkv:
  - {part: 4B, what: sharded key/value service, points: 70, seeds: 20,
     tests: [StaticShards, Rejection, JoinLeave, Snapshot, MissChange, "Concurrent[123]",
       "Unreliable[123]"]}
  - {part: challenge, needs: 4B, what: "the course's two challenges", points: 20, seeds: 20,
     tests: ["Challenge*"]}
  - {part: beyond, needs: 4B, what: what goes wrong in practice, points: 10, seeds: 5,
     tests: ["*"]}

# In mr, "*" means the course's seven tests. Code that needs real processes runs each of them once,
# and none of the others.
mr:
  - {part: "1", what: MapReduce, points: 100, tests: ["*"]}
  - {part: beyond, needs: "1", what: workers that die or freeze anywhere, points: 0,
     tests: ["Test*"]}

pow:
  - {part: chain, what: one chain for all, points: 20, seeds: 10,
     tests: [Mine, Converge, Partition, Ties, LateJoiner, Ring, Lossy, Crash]}
  - {part: work, needs: chain, what: only work counts, points: 20, seeds: 5,
     tests: [NoWork, ChangedBlock, GreedyMiner, FresherChain, ThousandNames]}
  - {part: disk, needs: chain, what: power failures, points: 10, seeds: 5,
     tests: [PowerFailure, CrashInReorg]}
  - {part: difficulty, needs: chain, what: blocks come in time, points: 16, seeds: 5,
     tests: [Retarget, FalseDifficulty, LongerChain, WorkNotLength]}
  - {part: payments, needs: chain, what: money that is spent once, points: 10, seeds: 10,
     tests: [Payments, DoubleSpend, Return, LostReward, Replay]}
  - {part: theft, needs: payments, what: money that can't be stolen, points: 15, seeds: 5,
     tests: [ForgedSignature, Overdraft, SpentTwice]}
  - {part: beyond, needs: chain, what: all at once, points: 9, seeds: 5, tests: ["*"]}

# The labs since 2025, and kvsrv of 2024

kvsrv:
  - {part: reliable, what: a network that loses nothing, points: 40, seeds: 20,
     tests: ["*Reliable*", Versions, Race, Basic2, Concurrent2]} # the last two are of 2024
  - {part: unreliable, needs: reliable, what: lost messages, points: 40, seeds: 20,
     tests: ["Unreliable*", LostMessages, LostReplies, UnansweredPuts]}
  - {part: beyond, needs: reliable, what: "late messages, and memory", points: 20, seeds: 20,
     tests: ["*"]}

lock:
  - {part: reliable, what: a network that loses nothing, points: 40, seeds: 20,
     tests: ["*Reliable", "Reliable*", TwoLocks]}
  - {part: unreliable, needs: reliable, what: lost messages, points: 40, seeds: 20,
     tests: ["*Unreliable", LostReplies]}
  - {part: beyond, needs: reliable, what: late messages and dead clients, points: 20, seeds: 20,
     tests: ["*"]}

rsm:
  - {part: 4A, what: replicated state machine, points: 65, seeds: 20, tests: ["*4A"]}
  - {part: 4C, needs: 4A, what: snapshots, points: 15, seeds: 20, tests: ["*4C"]}
  - {part: beyond, needs: 4A, what: what goes wrong in practice, points: 20, seeds: 5,
     tests: ["*"]}

kvraft1:
  - {part: 4B, what: key/value service, points: 55, seeds: 20, tests: ["*4B"]}
  - {part: 4C, needs: 4B, what: key/value service with snapshots, points: 30, seeds: 20,
     tests: ["*4C"]}
  - {part: beyond, needs: 4B, what: what goes wrong in practice, points: 15, seeds: 5,
     tests: ["*"]}

shardkv1:
  - {part: 5A, what: moving shards, points: 50, seeds: 10, tests: ["*5A"]}
  - {part: 5B, needs: 5A, what: a controller that fails, points: 20, seeds: 10, tests: ["*5B"]}
  - {part: 5C, needs: 5A, what: controllers that compete, points: 20, seeds: 10, tests: ["*5C"]}
  - {part: beyond, needs: 5A, what: what goes wrong in practice, points: 10, seeds: 5,
     tests: ["*"]}
