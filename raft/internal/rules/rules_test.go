package rules

import (
	"cmp"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/internal/property"
	"6.824/raft/rafttest/names"
)

// Each script is legal except for one step, which it takes in a right or a wrong way. Only the
// wrong way may fail, whether the messages count indices from 0 or from 1.
func TestRules(t *testing.T) {
	either := func(wrong bool, bad, good func(*Raft) bool) func(*Raft) bool {
		if wrong {
			return bad
		}
		return good
	}
	for name, tc := range map[string]struct {
		rule              sim.Check
		says              string // a part of the report
		snapshots, memory bool
		script            func(c *cluster, wrong bool)
	}{
		"second vote": {rule: property.OneVotePerTerm, script: func(c *cluster, wrong bool) {
			c.elect(0, 1, 1)
			c.ask(0, 1, 1, yes) // the same vote again
			c.ask(2, 1, 1, either(wrong, savesAndSaysYes, no))
		}},
		"second vote after a restart": {rule: property.OneVotePerTerm,
			says: "with a restart in between",
			script: func(c *cluster, wrong bool) {
				c.elect(0, 1, 1)
				c.restart(1)
				c.ask(2, 1, 1, either(wrong, savesAndSaysYes, no))
			}},
		"second vote after a refusal in a later term": {rule: property.OldTermsAreRefused,
			says: "a reply of term 2", script: func(c *cluster, wrong bool) {
				c.elect(0, 1, 1)
				c.restart(1)
				c.ask(0, 1, 2, no)
				c.ask(2, 1, 1, either(wrong, savesAndSaysYes, no))
			}},
		"leader by a late vote": {rule: property.ElectedByMajority,
			says: "received a vote for term 1",
			script: func(c *cluster, wrong bool) {
				c.ask(0, 1, 1, func(*Raft) bool { time.Sleep(time.Second / 2); return true })
				c.ask(0, 2, 2, either(wrong, no, yes))
				c.Sleep(time.Second)
				sender{c, 0, 2}.send(2, 0, 0, yes)
			}},
		"log lost in a restart": {rule: property.AcknowledgedStaysStored,
			says: "It has restarted in between.",
			script: func(c *cluster, wrong bool) {
				c.elect(0, 1, 1).replicate(1, 1, 1)
				c.restart(1)
				either(wrong, stores(), stores(1, 1))(c.servers[1])
			}},
		"unsaved vote": {rule: property.VoteIsSaved, script: func(c *cluster, wrong bool) {
			c.elect(0, 1, 1)
			c.call(0, 2, "RequestVote", &voteArgs{Term: 2, PreVote: true}, &voteReply{}, yes)
			c.ask(0, 1, 2, yes) // its disk may still name that candidate
			c.ask(0, 2, 1, either(wrong, yes, savesAndSaysYes))
		}},
		"unsaved vote for itself": {rule: property.VoteIsSaved,
			script: func(c *cluster, wrong bool) {
				c.elect(0, 1, 1).send(2, 0, 0, yes)
				c.ask(2, 1, 2, savesAndSaysYes)
				if !wrong { // it may ask before it saves
					stores()(c.servers[2])
				}
				sender{c, 2, 2}.send(1, 0, 0, yes)
			}},
		"vote after a pre-vote": {rule: property.VoteIsSaved,
			script: func(c *cluster, wrong bool) {
				stores()(c.servers[0])
				c.call(0, 1, "RequestVote", &voteArgs{Term: 1, PreVote: true}, &voteReply{}, yes)
				c.ask(0, 1, 1, either(wrong, yes, savesAndSaysYes)) // the reply has the same bytes
			}},
		"vote in an old term": {rule: property.OldTermsAreRefused,
			script: func(c *cluster, wrong bool) {
				c.elect(0, 1, 2)
				c.ask(2, 1, 1, either(wrong, savesAndSaysYes, no))
			}},
		"old leader": {rule: property.OldTermsAreRefused, script: func(c *cluster, wrong bool) {
			old := c.elect(0, 1, 1)
			c.elect(2, 1, 2)
			old.send(1, 0, 0, either(wrong, stores(1), no), 1)
		}},
		"vote for a short log": {rule: property.OnlyCompleteLogIsElected,
			script: func(c *cluster, wrong bool) {
				c.elect(0, 1, 1).replicate(1, 1, 1, 1)
				c.ask(2, 1, 2, either(wrong, savesAndSaysYes, no), 1)
			}},
		"a follower offers its snapshot": {rule: property.OnlyLeaderInstalls, snapshots: true,
			script: func(c *cluster, wrong bool) {
				c.elect(0, 1, 1).replicate(1, 1)
				from := map[bool]int{false: 0, true: 1}[wrong]
				c.call(from, 2, "InstallSnapshot", &snapshotArgs{Term: 1}, &appendReply{}, yes)
			}},
		"a candidate offers its snapshot": {rule: property.OnlyLeaderInstalls, snapshots: true,
			says: "at most 1 of 3 votes", script: func(c *cluster, wrong bool) {
				c.ask(0, 1, 1, either(wrong, no, savesAndSaysYes))
				c.call(0, 2, "InstallSnapshot", &snapshotArgs{Term: 1}, &appendReply{}, yes)
			}},
		"leader without votes": {rule: property.ElectedByMajority,
			script: func(c *cluster, wrong bool) {
				c.ask(0, 1, 1, either(wrong, no, savesAndSaysYes))
				sender{c, 0, 1}.send(1, 0, 0, yes)
			}},
		"leader changes its log": {rule: property.LeaderSendsOwnLog,
			script: func(c *cluster, wrong bool) {
				c.elect(0, 1, 1).replicate(1, 1, 1)
				l := c.elect(0, 1, 2, 1, 1)
				l.send(2, 0, 0, no, 1, 1, 2)
				if wrong {
					l.send(2, 0, 0, no, 1, 2)
				}
			}},
		"leader without a committed entry": {rule: property.LeaderCompleteness,
			script: func(c *cluster, wrong bool) {
				l := c.elect(0, 1, 1)
				l.replicate(1, 1, 1)
				l.send(1, 2, 2, yes, 1, 1)
				if wrong {
					c.elect(2, 1, 2, 1, 1).send(1, 0, 0, no, 1, 2)
				}
			}},
		"the same where snapshots may end": {rule: property.LeaderCompleteness, snapshots: true,
			script: func(c *cluster, wrong bool) {
				c.elect(0, 1, 1).replicate(1, 1)
				l := c.elect(0, 1, 2, 1)
				l.send(1, 1, 0, stores(1, 2), 1, 2) // PrevLogTerm shows where term 2 begins
				stores(1, 2)(c.servers[0])
				l.send(1, 2, 2, yes, 1, 2)
				l.send(2, 0, 2, stores(1), 1)
				if wrong {
					c.elect(2, 1, 3, 1, 2).send(1, 0, 0, no, 3, 3)
				}
			}},
		"commit by a minority": {rule: property.MajorityHasWhatIsCommitted,
			script: func(c *cluster, wrong bool) {
				l := c.elect(0, 1, 1)
				stores(1)(c.servers[0])
				l.send(1, 0, 0, either(wrong, no, stores(1)), 1)
				l.send(2, 1, 1, no, 1)
			}},
		"Figure 8": {rule: property.CommitByOwnTerm, script: func(c *cluster, wrong bool) {
			c.elect(0, 1, 1).send(1, 0, 0, no, 1)
			l := c.elect(0, 1, 2, 1)
			if l.replicate(1, 1); !wrong {
				l.replicate(1, 1, 2)
			}
			l.send(2, 1, 1, no, 1)
		}},
		"commit by a minority after a leader of term 0": {
			rule: property.MajorityHasWhatIsCommitted,
			script: func(c *cluster, wrong bool) {
				c.elect(0, 1, 0).replicate(1, 0, 0)
				l := c.elect(0, 1, 1, 0, 0)
				l.send(2, 0, 2, no, 0, 0) // it has committed them in term 0
				stores(0, 0, 1)(c.servers[0])
				l.send(1, 2, 2, either(wrong, no, stores(0, 0, 1)), 0, 0, 1)
				l.send(2, 3, 3, no, 0, 0, 1)
			}},
		"unsaved own copy": {rule: property.StoredBeforeAcknowledged, says: "own",
			script: func(c *cluster, wrong bool) {
				l := c.elect(0, 1, 1)
				l.replicate(1, 1)
				l.send(1, 1, 0, stores(1, 1), 1, 1) // it may send before it saves
				if !wrong {
					stores(1, 1)(c.servers[0])
				}
				l.send(2, 2, 2, no, 1, 1)
			}},
		"no write": {rule: property.StoredBeforeAcknowledged,
			script: func(c *cluster, wrong bool) {
				c.elect(0, 1, 1).send(1, 0, 0, either(wrong, yes, stores(1)), 1)
			}},
		"conflict kept": {rule: property.StoredBeforeAcknowledged,
			script: func(c *cluster, wrong bool) {
				c.elect(0, 1, 1).replicate(1, 1, 1)
				c.elect(2, 0, 2, 1).send(1, 1, 0, either(wrong, stores(1, 1), stores(1, 2)), 1, 2)
			}},
		"late request cuts the log": {rule: property.AcknowledgedStaysStored,
			script: func(c *cluster, wrong bool) {
				l := c.elect(0, 1, 1)
				l.replicate(1, 1, 1)
				l.send(1, 0, 0, either(wrong, stores(1), yes), 1)
			}},
		"the same without a disk": {rule: property.AcknowledgedStaysStored, memory: true,
			script: func(c *cluster, wrong bool) {
				c.volatile = true
				l := c.elect(0, 1, 1)
				l.replicate(1, 1, 1)
				l.send(1, 0, 0, either(wrong, stores(1), yes), 1)
			}},
		"old entries behind a snapshot": {rule: property.SnapshotReplacesConflicts,
			snapshots: true,
			script: func(c *cluster, wrong bool) {
				c.elect(0, 1, 1).replicate(1, 1, 1, 1, 1)
				l := c.elect(2, 0, 2, 1)
				l.replicate(0, 1, 2)
				l.send(0, 2, 2, yes, 1, 2)
				c.call(2, 1, "InstallSnapshot", &snapshotArgs{Term: 2}, &appendReply{},
					func(rf *Raft) bool {
						if rf.log = rf.log[2:]; !wrong {
							rf.log = nil
						}
						rf.save(2)
						return true
					})
			}},
		"log saved before its snapshot": {rule: property.AcknowledgedStaysStored, snapshots: true,
			script: func(c *cluster, wrong bool) {
				log := []int{1, 1, 1, 1, 1, 1, 1, 1}
				l := c.elect(0, 1, 1)
				c.servers[0].save(1)
				l.replicate(1, log...)
				rf := c.servers[1]
				if rf.log = rf.log[5:]; wrong {
					rf.save(0)
				}
				rf.save(5)
			}},
	} {
		t.Run(name, func(t *testing.T) {
			if tc.memory && raceEnabled {
				t.Skip("fields are not read under the race detector")
			}
			for _, origin := range []int{0, -1} {
				run := func(wrong bool) *sim.Violation {
					return play(t, tc.snapshots, func(c *cluster) {
						c.origin = origin
						tc.script(c, wrong)
					}).Violation
				}
				require.Nil(t, run(false), "origin %d", origin)
				v := run(true)
				require.NotNil(t, v, "origin %d", origin)
				require.Equal(t, tc.rule.Name, v.Check, v.Failure.What.String())
				require.Contains(t, v.Failure.What.String(), tc.says)
				declared := []string{""}
				for _, fact := range tc.rule.Facts {
					declared = append(declared, fact.Name)
				}
				require.Contains(t, declared, v.Failure.Finding)
			}
		})
	}
}

// These scripts look like mistakes, but a safe Raft can play them.
func TestSafeVariationsPass(t *testing.T) {
	for name, tc := range map[string]struct {
		servers   int // 0 means 3
		snapshots bool
		script    func(c *cluster)
	}{
		"an earlier leader replaces what a later one has committed elsewhere": {servers: 5,
			script: func(c *cluster) {
				first := c.elect(0, 1, 1)
				c.ask(0, 2, 1, savesAndSaysYes)
				first.replicate(1, 1)
				second := c.elect(4, 3, 2)
				c.ask(4, 2, 2, savesAndSaysYes)
				third := c.elect(0, 2, 3, 1)
				c.ask(0, 3, 3, savesAndSaysYes, 1)
				third.replicate(2, 1, 3)
				third.replicate(3, 1, 3)
				third.send(2, 2, 2, yes, 1, 3)
				second.replicate(1, 2)
			}},
		"votedFor is not cleared after a vote that came too late": {script: func(c *cluster) {
			c.elect(0, 1, 1).send(1, 0, 0, yes)
			c.ask(0, 2, 1, savesAndSaysYes)
			c.ask(0, 2, 2, yes) // it has entered that term before
		}},
		"votedFor is not cleared after a vote without a reply": {script: func(c *cluster) {
			c.ask(0, 1, 1, func(rf *Raft) bool {
				rf.save(0)
				time.Sleep(time.Second / 2)
				return true
			})
			c.ask(0, 1, 2, yes)
		}},
		"a server calls itself": {script: func(c *cluster) {
			l := c.elect(0, 1, 1)
			c.ask(0, 0, 1, yes)
			stores(1)(c.servers[0])
			l.send(0, 0, 0, yes, 1)
		}},
		"PrevLogTerm is unset where a snapshot ends": {script: func(c *cluster) {
			l := c.elect(0, 1, 1)
			l.replicate(1, 1)
			l.send(1, 1, 1, yes, 1)
			c.elect(0, 1, 2, 1).send(1, 1, 1, stores(1, 2), 0, 2)
			c.elect(1, 2, 3, 1, 2).replicate(2, 1, 2)
		}},
		"PrevLogTerm is wrong where a snapshot ends": {snapshots: true, script: func(c *cluster) {
			l := c.elect(0, 1, 2)
			l.replicate(1, 2)
			l.send(1, 1, 1, yes, 2)
			l = c.elect(0, 1, 3, 2)
			l.send(1, 1, 1, stores(2, 3), 1, 3)
			l.replicate(2, 2, 3)
		}},
		"entries are sent in reverse order": {script: func(c *cluster) {
			c.elect(0, 1, 1).replicate(1, 1)
			l := c.elect(0, 1, 2, 1)
			l.send(1, 1, 0, stores(1, 2), 1, 2)
			l.send(2, 0, 0, stores(1, 2), 2, 1)
		}},
		"a leader commits what all have, and says so in its next term": {script: func(c *cluster) {
			c.elect(0, 1, 1).send(1, 0, 0, no, 1)
			l := c.elect(0, 1, 2, 1)
			l.replicate(1, 1)
			l.replicate(2, 1)
			c.elect(0, 1, 3, 1).send(1, 1, 1, yes, 1)
		}},
		"a candidate installs a snapshot, and asks again": {script: func(c *cluster) {
			l := c.elect(0, 1, 1)
			l.replicate(1, 1, 1)
			l.send(1, 2, 2, yes, 1, 1)
			c.ask(2, 1, 2, no)
			c.elect(2, 1, 2, 1, 1).send(1, 2, 2, yes, 1, 1)
		}},
		"the first leader needs no election": {script: func(c *cluster) {
			sender{c, 0, 1}.replicate(1, 1, 1, 1)
			c.elect(0, 1, 2, 1, 1, 1)
		}},
		"a snapshot leaves the saved state as it was": {snapshots: true, script: func(c *cluster) {
			l := c.elect(0, 1, 1)
			l.replicate(2, 1)
			c.call(0, 1, "InstallSnapshot", &snapshotArgs{Term: 1}, &appendReply{},
				func(rf *Raft) bool { rf.saves--; rf.save(1); return true })
			l.send(1, 0, 1, yes, 1)
		}},
		"a follower takes all but the last entry, and says so": {script: func(c *cluster) {
			c.elect(0, 1, 1).replicate(2, 1, 1)
			c.call(0, 1, "AppendSome", &appendArgs{Term: 1, Entries: logOf(1, 1)},
				&progressReply{}, stores(1))
			c.elect(0, 2, 2, 1, 1)
			c.ask(2, 1, 3, savesAndSaysYes, 1)
		}},
		"a follower keeps entries that came early": {script: func(c *cluster) {
			l := c.elect(0, 1, 1)
			stores(1, 1)(c.servers[0])
			l.send(1, 1, 0, no, 1, 1)
			c.call(0, 1, "AppendSome", &appendArgs{Term: 1, Entries: logOf(1)},
				&progressReply{}, stores(1, 1))
			l.send(2, 2, 2, no, 1, 1)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			require.Nil(t, playOn(t, cmp.Or(tc.servers, 3), tc.snapshots, tc.script).Violation)
		})
	}
}

// An unknown RPC may have carried the votes or the entries.
func TestUnreadableCodePassesAndSaysSo(t *testing.T) {
	o := play(t, false, func(c *cluster) {
		c.ask(0, 1, 1, no)
		c.call(0, 1, "Gossip", &voteArgs{Term: 1}, &voteReply{}, yes)
		l := sender{c, 0, 1}
		l.send(1, 0, 0, no, 1)
		l.send(1, 1, 1, no, 1)
	})
	require.Nil(t, o.Violation)
	require.EqualValues(t, 1, o.Counters[contract.Unread+string(inputVoteRequests)])
	require.EqualValues(t, 1, o.Counters[contract.Unread+string(inputEntries)])
}

// That is the AppendEntries of a learner who has written only elections.
func TestHeartbeatWithoutALogLeavesVotesChecked(t *testing.T) {
	r := readRequest("Raft.AppendEntries", &struct{ Term, LeaderId int }{})
	require.Equal(t, names.AppendRPC, r.kind)
	require.Equal(t, []input{inputCommitIndices, inputEntries}, r.unreadable)
}

func TestPlaceholderIsNoEntryOfTermZero(t *testing.T) {
	o := play(t, false, func(c *cluster) { c.elect(0, 1, 1).replicate(1, 0, 1) })
	require.Nil(t, o.Violation)
	require.EqualValues(t, 1, o.Counters[contract.Unread+string(inputEntries)])
}

// The slice that the rules find in such a Raft has only the latest entries.
func TestLogInAMapPassesAndSaysSo(t *testing.T) {
	type archive struct{ byIndex map[int]*logEntry }
	type raftWithMap struct {
		log []logEntry
		old *archive
	}
	for _, volatile := range []bool{false, true} {
		o := play(t, false, func(c *cluster) {
			c.volatile = volatile
			rf := &raftWithMap{old: &archive{map[int]*logEntry{}}}
			c.monitor.Inspect(c.servers[0].process, &raftWithMap{})
			c.monitor.Inspect(c.servers[1].process, rf)
			receives := func(puppet *Raft) bool {
				for _, e := range rf.log {
					rf.old.byIndex[len(rf.old.byIndex)+1] = &e
				}
				rf.log = logOf(1)
				return stores(1)(puppet)
			}
			l := c.elect(0, 1, 1)
			l.send(1, 0, 0, receives, 1)
			l.send(1, 1, 0, receives, 1, 1)
		})
		require.Nil(t, o.Violation, "volatile: %v", volatile)
		require.EqualValues(t, 1, o.Counters[contract.Unread+string(inputLogInMap)])
	}
}

func TestReadsOtherShapes(t *testing.T) {
	type Header struct{ Leader_Term uint64 }
	type item struct{ Index, LogTerm int32 }
	type args struct {
		Header
		PreLogIdx, PreLogTerm, CommittedIndex int
		Logs                                  []*item
	}
	r := readRequest("Raft.AE",
		&args{Header{4}, 2, 1, 2, []*item{{3, 1}, {4, 4}, {5, 4}}})
	require.Empty(t, r.unreadable)
	require.Equal(t, []any{4, entry{2, 1}, 2, []entry{{3, 1}, {5, 4}}},
		[]any{r.term, r.prev, r.commit, r.termEnds})

	require.Empty(t, readRequest("Raft.AppendEntries", &struct {
		Term, PreviousLogIndex, TermBeforeEntries, LeaderHighestCommittedIndex int

		New []struct{ ElectionTerm int }
	}{}).unreadable)

	for _, odd := range [][]*item{{{4, 1}, {3, 1}}, {{0, -1}, {1, 1}}} {
		r := readRequest("Raft.AppendEntries", &args{Logs: odd})
		require.Equal(t, []input{inputEntries}, r.unreadable)
	}
	require.Equal(t, []input{inputVoteRequests},
		readRequest("Raft.RequestVote", &struct{ Term, Phase int }{}).unreadable)
	require.Equal(t, inputAppendReplies,
		readReply(names.AppendRPC, &struct{ Err string }{}).unreadable)
	require.Equal(t, []int{7}, readReply(names.AppendRPC, &struct {
		Success            bool
		XLen, Term, Stored int
	}{true, 1, 2, 7}).matchIndices)

	// Success may mean no more than that the term is current.
	require.Equal(t, reply{unreadable: inputAppendReplies},
		readReply(names.AppendRPC, &struct{ Success, Matched bool }{Success: true}))
	require.Equal(t, answerYes,
		readReply(names.AppendRPC, &struct{ Success, Conflict bool }{Success: true}).answer)
	require.Equal(t, answerYes,
		readReply(names.VoteRPC, &struct{ VoteFor bool }{true}).answer)
}

// Code under test may send any numbers. They may break a rule, but not the monitor.
func TestAnyNumbers(t *testing.T) {
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 0))
		n := func() int { return []int{-1, 0, 1, 1, 2, 3, math.MaxInt, math.MinInt}[r.IntN(8)] }
		o := play(t, seed%2 == 0, func(c *cluster) {
			for range 8 {
				c.call(0, 1+r.IntN(2), "AppendEntries", &appendArgs{1, n(), n(), n(),
					logOf([]int{n(), n()}[:r.IntN(3)]...)}, &appendReply{}, stores(n(), 1))
			}
		})
		if v := o.Violation; v != nil {
			require.NotEqual(t, sim.NoPanic, v.Check, v.Failure.What.String())
		}
	}
}

func TestQuotedFieldsMatchNamesAsTheyAreWritten(t *testing.T) {
	require.True(t, property.VoteField.MatchString("Voted_For_ID"))
	require.False(t, property.VoteField.MatchString("voteCount"))
}

func TestLateReplyIsBlamedOnItsHandler(t *testing.T) {
	var m *Monitor
	play(t, false, func(c *cluster) {
		m = c.monitor
		c.elect(0, 1, 1)
		c.ask(2, 1, 1, func(*Raft) bool { time.Sleep(time.Millisecond); return true })
	})
	require.Equal(t, "Raft.RequestVote", m.pending.method)
}

func TestRulesSayWhatTheyCouldNotSee(t *testing.T) {
	saves := func(state, snapshot []byte) func(*Raft) bool {
		return func(rf *Raft) bool { return rf.disk.Replace(state, snapshot) == nil }
	}
	first := &appendArgs{Term: 1, Entries: logOf(1)}
	for _, test := range []struct {
		spot   contract.BestEffort
		script func(*cluster)
	}{
		{contract.GrantedVotes, func(c *cluster) {
			c.call(0, 1, "RequestVotes", &voteArgs{Term: 1}, &flaggedReply{}, yes)
		}},
		{contract.AcceptedEntries, func(c *cluster) {
			c.elect(0, 1, 1).call(0, 1, "AppendEntry", first, &flaggedReply{}, yes)
		}},
		{contract.AcceptedEntries, func(c *cluster) {
			c.elect(0, 1, 1).call(0, 1, "AppendSome", first, &progressReply{}, yes)
		}},
		{contract.DiskWrites,
			func(c *cluster) { c.volatile = true; c.elect(0, 1, 1).replicate(1, 1) }},
		{contract.SavedLogs,
			func(c *cluster) { c.elect(0, 1, 1).send(1, 0, 0, savesAndSaysYes, 1) }},
		{contract.SavedSnapshots,
			func(c *cluster) { c.ask(0, 1, 1, saves([]byte{1}, []byte("zipped"))) }},
		{contract.SavedSnapshots, func(c *cluster) { // which are a part of the state
			c.elect(0, 1, 1).call(0, 1, "InstallSnapshot", &snapshotArgs{Term: 1}, &appendReply{},
				savesAndSaysYes)
		}},
	} {
		o := play(t, test.spot == contract.SavedSnapshots, test.script)
		require.Nil(t, o.Violation, test.spot)
		require.Contains(t, o.Counters, test.spot.Skipped)
		require.NotContains(t, o.Counters, test.spot.Checked)

		o = play(t, true, func(c *cluster) {
			l := c.elect(0, 1, 1)
			c.servers[2].save(1)
			l.replicate(1, 1)
		})
		require.Contains(t, o.Counters, test.spot.Checked)
	}
}

type flaggedReply struct{ Success, Handled bool }

func (rf *Raft) RequestVotes(_ *voteArgs, r *flaggedReply)  { *r = flaggedReply{true, true} }
func (rf *Raft) AppendEntry(_ *appendArgs, r *flaggedReply) { *r = flaggedReply{true, true} }

func TestRaftOfAnotherNameBelowAStoreIsNamed(t *testing.T) {
	o := play(t, false, func(c *cluster) {
		go c.servers[0].process.Dial("raft/1").Call("Node.RequestVote", &voteArgs{}, &voteReply{})
	})
	require.Contains(t, o.Counters, contract.Unread+string(inputOtherServices))
}
