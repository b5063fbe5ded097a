package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
	"6.824/main/internal/doctest"
	"6.824/main/lab/internal/grade"
)

// change replaces texts in a file of a repository. The text "" of a new file is its content.
func change(t *testing.T, dir, file string, changes ...string) {
	t.Helper()
	path := filepath.Join(dir, "src", file)
	data, _ := os.ReadFile(path)
	text := string(data)
	for i := 0; i < len(changes); i += 2 {
		require.Contains(t, text, changes[i])
		text = strings.Replace(text, changes[i], changes[i+1], 1)
	}
	require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
	require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
}

func graded(t *testing.T, dir string, args ...string) (r grade.Report) {
	t.Helper()
	_, out, errOut := labIn(t, t.Context(), moduleDir,
		append([]string{"grade", "-code", dir, "-seeds=1", "-json", "-budget=0"}, args...)...)
	require.NoError(t, json.Unmarshal([]byte(out), &r), errOut)
	return r
}

const sendInMake = "if len(rf.log) > 1 { applyCh <- ApplyMsg{} }; go rf.ticker()"

// One Raft has many habits that the tester of its year accepts.
func TestHabitsOfRafts(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "2022", "go.mod", "go 1.15",
		"go 1.15\n\nrequire github.com/sasha-s/go-deadlock v0.3.5")
	change(t, dir, "raft/raft.go",
		`"sync"`, `"sync"; "os"; "github.com/sasha-s/go-deadlock"`, "sync.Mutex", "deadlock.Mutex",
		"func Make(", `func init() {
			if _, err := os.OpenFile("log", os.O_CREATE|os.O_EXCL, 0o644); err != nil {
				panic(err)
			}
		}
		type Command interface{}
		func Make(`,
		"Start(command interface{})", "Start(command Command)",
		"go rf.ticker()", sendInMake,
		"go rf.apply()", `go rf.apply(); if persister.ReadSnapshot() != nil { panic("not nil") }`,
		"func (rf *Raft) ticker() {", `func (rf *Raft) ticker() {
			before := time.Now()
			time.Sleep(time.Millisecond)
			if time.Since(before) <= time.Millisecond { panic("no sleep is that exact") }`,
		"if !rf.peers[i].Call(\"Raft.AppendEntries\", &args, &reply) {\n\t\treturn",
		`for !rf.peers[i].Call("Raft.AppendEntries", &args, &reply) {
			rf.mu.Lock()
			over := rf.dead || rf.term != args.Term
			rf.mu.Unlock()
			if over { return }`)
	out, _ := onCode(t, command.Success, dir, "run", "raft/Test[BP]*[p1]2?", "-seeds=3")
	require.Regexp(t, `TestPersist12C +ok +3 `, out)
	row := strings.Fields(regexp.MustCompile(`TestBackup2B +ok.*`).FindString(out))
	messages, err := strconv.Atoi(strings.ReplaceAll(row[len(row)-3], ",", ""))
	require.NoError(t, err)
	require.Less(t, messages, 3*10_000, "with short delays there are over 100,000 a seed")
}

// This Raft of 2018 counts terms from 0, repeats a vote without comparing logs, and waits long
// after a vote, so that the center of a star never stands for election.
func TestHabitsInElections(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "2022", "")
	change(t, dir, "mapreduce/master.go", "", "package mapreduce")
	change(t, dir, "raft/raft.go", "rf.news = sync", "rf.term = -1; rf.news = sync",
		"d.Decode(&rf.term)", "rf.term = 0; d.Decode(&rf.term)",
		"func (rf *Raft) RequestVote(", `
		func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
			rf.vote(args, reply)
			rf.mu.Lock()
			defer rf.mu.Unlock()
			if args.Term == rf.term && args.CandidateId == rf.votedFor {
				reply.VoteGranted, rf.deadline = true, time.Now().Add(700*time.Millisecond)
			}
		}
		func (rf *Raft) vote(`)
	change(t, dir, "parts.yaml", "",
		"raft: [{part: A, points: 3, tests: [InitialElection2A, Star, RefusedVotes]}]")
	r := graded(t, dir, "raft", "-seeds=3", "-parts", filepath.Join(dir, "src", "parts.yaml"))
	require.Nil(t, r.Parts[0].Failure)
	require.Equal(t, 3.0, r.Points, r.Problem)
}

func TestSendInMakeOfLaterYear(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "2022", "raft/raft.go", "go rf.ticker()", sendInMake,
		"CommandTerm  int", "CommandTerm int; SnapshotValid bool",
		"i, rf.log[i].Term}", "i, rf.log[i].Term, false}")
	out,
		_ := onCode(t, command.Failure, dir, "run", "raft/Persist12C", "-seeds=1", "-shrink=false")
	require.Contains(t, out, "Make returns")
	require.Contains(t, out, "\nfails TestPersist12C: the course checks this")
}

func TestHabitsOfStores(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "2022", "kvraft/client.go", `"math/rand"`, "",
		"rand.Int63()", "time.Now().UnixNano()")
	change(t, dir, "kvraft/server.go", "case m := <-", "default:\ncase m := <-")
	onCode(t, command.Success, dir, "run", "kvraft/TestConcurrent3A", "-seeds=1")
}

func TestAppliedIndexThatSurvives(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "2022", "raft/raft.go", "commit   int", "commit, applied int",
		"e.Encode(rf.log)", "e.Encode(rf.log); e.Encode(rf.applied)",
		"d.Decode(&rf.log)", "d.Decode(&rf.log); d.Decode(&rf.applied)",
		"for i := 1; ; i++ {", "for i := rf.applied + 1; ; i++ {",
		"<- m\n\t\trf.mu.Lock()", "<- m\n\t\trf.mu.Lock(); rf.applied = i; rf.persist()")
	parts := filepath.Join(dir, "src", "parts.yaml")
	change(t, dir, "parts.yaml", "", `raft:
  - {part: 2C, points: 10, tests: [Persist12C]}
  - {part: 2D, points: 5, tests: ["*2D"]}`)
	r := graded(t, dir, "raft", "-parts", parts)
	require.Equal(t, 2020, r.Year, "its ApplyMsg has no snapshots")
	require.Equal(t, [2]float64{10, 10}, [2]float64{r.Points, r.MaxPoints}, "2D came in 2021")
	require.Equal(t, grade.CourseSummary{CourseTests: 1, FailsBeyond: []string{"TestPersist12C"}},
		r.CourseSummary)
	require.Regexp(t, "the applied index survived a restart.*The course accepts this",
		r.Parts[0].Failure.Text)
}

// The course accepts a command that is applied twice, but not another one in its place.
func TestRepeatedCommands(t *testing.T) {
	tier.Long(t, buildsCode)
	for again, want := range map[string]string{
		"":                "its tests that ran (1) would pass\n",
		"m.Command = -1;": "\nfails TestBasicAgree2B: the course checks this",
	} {
		dir := repository(t, "2022", "raft/raft.go", "rf.applyCh <- m",
			"rf.applyCh <- m;"+again+"rf.applyCh <- m")
		out, _ := onCode(t, command.Failure, dir, "run", "raft/BasicAgree2B", "-seeds=2")
		require.Contains(t, out, want)
		if again == "" {
			doctest.Check(t, "main/docs/your-code.md",
				"lab run raft/BasicAgree2B -seeds 2 -code DIR", out)
		}
	}
}

func TestShardmaster(t *testing.T) {
	dir := repository(t, "2018", "")
	change(t, dir, "shardmaster/server.go", "", "package shardmaster\nfunc (*M) Query() {}")
	const want = "shardmaster/server.go:2:1: Query does nothing"
	_, errOut := onCode(t, command.CannotRun, dir, "run", "shardmaster/TestBasic")
	require.Contains(t, errOut, want)
	require.Contains(t, graded(t, dir, "shardmaster").Problem, want)
}

func TestEditedLabrpcIsSaidOnce(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "2022", "raft/raft.go", `"Raft.RequestVote"`, `"RequestVote"`)
	change(t, dir, "labrpc/labrpc.go", "", "package labrpc\nfunc (*Server) dispatch() {}")
	out, _ := onCode(t, command.Failure, dir, "run", "raft", "-seeds=1", "-shrink=false")
	require.Equal(t, 1, strings.Count(out, "labrpc is edited (Server.dispatch)"), out)
	require.Contains(t, out, "1 of 1 seed failed, in 1 of 1 scenario")
}

// The tester of 2021 never reads the saved snapshot. Later ones do.
func TestSnapshotInAFormatOfItsOwn(t *testing.T) {
	tier.Long(t, buildsCode)
	for _, wrap := range []string{
		"if saving { return append([]byte{7}, b...) }; return b[1:]",
		"b = append([]byte{}, b...); for i := range b { b[i] ^= 255 }; return b",
	} {
		dir := variant(t)
		change(t, dir, "raft/raft.go",
			"w.Bytes(), rf.snapshot", "w.Bytes(), wrap(rf.snapshot, true)",
			"rf.persister.ReadSnapshot()", "wrap(rf.persister.ReadSnapshot(), false)")
		change(t, dir, "raft/wrap.go", "", "package raft\n"+
			"func wrap(b []byte, saving bool) []byte { if len(b) == 0 { return b }; "+wrap+" }")
		args := []string{"run", "raft/SnapshotAllCrash2D", "-seeds=2", "-shrink=false"}
		onCode(t, command.Success, dir, append(args, "-year=2021")...)
		out, _ := onCode(t, command.Failure, dir, args...)
		require.Regexp(t, `save\s+exactly\s+the\s+bytes(?s:.*)-year\s+2021`, out)
	}
}
