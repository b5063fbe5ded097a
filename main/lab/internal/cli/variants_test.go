package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
)

// These tests run correct code that differs from the reference in legal ways. A scenario that
// fails it is wrong. The variants are the patches in course/testdata/interleavings/correct.

// variant returns a repository of 2022 with a Raft and a store, changed by some patches.
func variant(t *testing.T, patches ...string) string {
	dir := repository(t, "interleavings", "")
	for _, name := range patches {
		applyPatch(t, dir, "correct/"+name)
	}
	change(t, dir, "go.mod", "go 1.15", "go 1.26")
	return dir
}

// adopt copies files of this module into a package of a repository.
func adopt(t *testing.T, dir, pkg, from string, files ...string) {
	for _, file := range files {
		change(t, dir, pkg+"/"+file, "", readFile(t, filepath.Join(moduleDir, from, file)))
	}
}

// addShards puts the tiny controller and the tiny sharded store on the Raft of a [variant].
func addShards(t *testing.T, dir string) string {
	adopt(t, dir, "shardctrler", "shardctrler/ctrltest/tinyctrler", "server.go", "clerk.go")
	change(t, dir, "shardctrler/server.go", "package tinyctrler", "package shardctrler",
		`"6.824/raft/rafttest/tinyraft"`, "", "tinyraft.NewRand()", "nil",
		", pace ...tinyraft.Pace", "", "tinyraft.MakeSimulated(", "raft.Make(", ", r, pace...", "",
		"*tinyraft.Raft", "*raft.Raft", "*tinyraft.Raft", "*raft.Raft")
	change(t, dir, "shardctrler/clerk.go", "package tinyctrler", "package shardctrler")

	adopt(t, dir, "shardkv", "shardkv/shardtest/tinyshard", "server.go", "clerk.go")
	change(t, dir, "shardkv/server.go", ", change ...func(*raft.Config)", "", ", change...", "")
	change(t, dir, "shardkv/clerk.go", `"context"`, `"math/rand"`,
		"shardctrler.Client", "shardctrler.Clerk", "NewClient", "MakeClerk",
		"ck.ctrler.UniqueID(context.Background())", "rand.Int63(), nil",
		"ck.ctrler.Query(context.Background(), -1)", "ck.ctrler.Query(-1), nil")
	return dir
}

// in2025 turns a [variant] into a repository of 2025, with the tiny services on its Raft.
func in2025(t *testing.T, dir string) string {
	src := filepath.Join(dir, "src")
	require.NoError(t, os.RemoveAll(filepath.Join(src, "kvraft")))
	require.NoError(t, os.Remove(filepath.Join(src, "raft", "persister.go")))
	require.NoError(t, os.Rename(filepath.Join(src, "raft"), filepath.Join(src, "raft1")))
	change(t, dir, "go.mod", "6.824", "6.5840")
	change(t, dir, "tester1/tester.go", "", "package tester")
	change(t, dir, "raft1/raft.go", "6.824/labgob", "6.5840/labgob",
		`"6.824/labrpc"`, `"6.5840/labrpc"; "6.5840/raftapi"; tester "6.5840/tester1"`,
		"type ApplyMsg struct", `type ApplyMsg = raftapi.ApplyMsg
		type Persister = tester.Persister
		func (rf *Raft) PersistBytes() int { return rf.persister.RaftStateSize() }
		type _ struct`,
		"applier() {", "applier() { defer close(rf.applyCh)")

	const ours = "main/6.5840/"
	adopt(t, dir, "kvsrv1/rpc", ours+"kvsrv1/rpc", "rpc.go")
	adopt(t, dir, "kvsrv1", ours+"kvsrv1/srvtest/tinysrv", "tinysrv.go")
	change(t, dir, "kvsrv1/tinysrv.go", "package tinysrv", "package kvsrv")
	adopt(t, dir, "kvraft1/rsm", ours+"kvraft1/rsm/rsmtest/tinyrsm", "tinyrsm.go")
	change(t, dir, "kvraft1/rsm/tinyrsm.go", `labgob.RegisterName("tinyrsm.Op",`,
		"labgob.Register(")
	adopt(t, dir, "kvraft1", ours+"kvraft1/kvrafttest/tinykv", "tinykv.go")
	change(t, dir, "kvraft1/tinykv.go", "/rsmtest/tinyrsm", "")

	const tiny = "shardkv1/shardctrler"
	adopt(t, dir, "shardkv1/shardgrp/shardrpc", ours+"shardkv1/shardgrp/shardrpc", "shardrpc.go")
	adopt(t, dir, tiny, ours+"shardkv1/shardtest/tinyshard", "clerk.go", "ctrler.go",
		"handlers.go", "server.go")
	for pkg, name := range map[string]string{"shardkv1": "MakeClerk",
		"shardkv1/shardgrp": "StartServerShardGrp"} {
		change(t, dir, pkg+"/forward.go", "",
			`package forward; import "6.5840/`+tiny+`"; var `+name+" = tinyshard."+name)
	}
	return dir
}

// failing runs a lab with one seed, and returns the scenarios that fail and the output.
func failing(t *testing.T, dir, lab string) (scenarios []string, out string) {
	status, out, errOut := labIn(t, t.Context(), moduleDir, "run", lab, "-code", dir, "-seeds=1",
		"-failures=0", "-shrink=false", "-v")
	rows := regexp.MustCompile(`(?m)^\s*(Test\w+) +FAIL`)
	for _, row := range rows.FindAllStringSubmatch(out, -1) {
		scenarios = append(scenarios, row[1])
	}
	require.Equal(t, len(scenarios) == 0, status == command.Success, "%s%s", out, errOut)
	require.Regexp(t, `Test\w+ +ok `, out)
	return scenarios, out
}

func TestCorrectRaftsPass(t *testing.T) {
	tier.Long(t, buildsCode)
	patches, err := filepath.Glob(filepath.Join(variant(t), "correct", "*.patch"))
	require.NoError(t, err)
	require.NotEmpty(t, patches)
	for _, path := range patches {
		name := strings.TrimSuffix(filepath.Base(path), ".patch")
		t.Run(name, func(t *testing.T) {
			failed, out := failing(t, variant(t, name), "raft")
			require.Empty(t, failed, out)
		})
	}
}

// To save builds, each service runs on Rafts with several patches.
func TestServicesPassOnCorrectRafts(t *testing.T) {
	tier.Long(t, buildsCode)
	for name, patches := range map[string][]string{
		"heartbeats": {"heartbeat-only", "other-mutex", "zero-based"},
		"late":       {"late-save", "pre-vote", "slow-reader"},
	} {
		before, since := addShards(t, variant(t, patches...)), in2025(t, variant(t, patches...))
		for lab, dir := range map[string]string{"kvraft": before, "shardctrler": before,
			"shardkv": before, "rsm": since, "kvraft1": since, "shardkv1": since} {
			t.Run(name+"/"+lab, func(t *testing.T) {
				failed, out := failing(t, dir, lab)
				require.Empty(t, slices.DeleteFunc(failed, func(scenario string) bool {
					// The course's own tests of these names fail such a Raft, too.
					return name == "heartbeats" && (strings.HasPrefix(scenario, "TestSpeed") ||
						scenario == "TestProgressJoin5A")
				}), out)
			})
		}
	}
}

func TestStorePassesWithNoOps(t *testing.T) {
	tier.Long(t, buildsCode)
	failed, out := failing(t, variant(t, "no-op"), "kvraft")
	require.Empty(t, failed, out)
}

// In March 2025 the course's controller had other signatures, and held a lock until it exited.
func TestControllersOfEarly2025Pass(t *testing.T) {
	tier.Long(t, buildsCode)
	const file = "shardkv1/shardctrler/ctrler.go"
	for _, locks := range []bool{false, true} {
		dir := in2025(t, variant(t))
		change(t, dir, file, "ChangeConfigTo(new *shardcfg.ShardConfig) {",
			`ChangeConfigTo(new *shardcfg.ShardConfig) rpc.Err { sck.change(new); return rpc.OK }
			func (sck *ShardCtrler) change(new *shardcfg.ShardConfig) {`)
		if locks {
			change(t, dir, "shardkv1/shardctrler/clerk.go", "sck.Query()", "sck.read(current)",
				"sck.Query()", "sck.read(current)")
			change(t, dir, file, "(clnt *tester.Clnt)", "(clnt *tester.Clnt, leases bool)",
				"Query() *shardcfg.ShardConfig { return sck.read(current) }",
				"Query() (*shardcfg.ShardConfig, rpc.Tversion) { return sck.read(current), 0 }",
				"sck.Query()", "sck.read(current)", "sck.Query()", "sck.read(current)",
				"sck.Query()", "sck.read(current)",
				"sck.change(new)", `if _, v, _ := sck.Get("lock"); v%2 == 0 { panic("no lock") }
					sck.change(new)`,
				"InitController() {", `InitController() rpc.Err {
					for {
						_, v, _ := sck.Get("lock")
						if v%2 == 0 && sck.Put("lock", "", v) == rpc.OK {
							sck.recover()
							return rpc.OK
						}
						time.Sleep(20 * time.Millisecond)
					}
				}
				func (sck *ShardCtrler) ExitController() {
					_, v, _ := sck.Get("lock")
					sck.Put("lock", "", v)
				}
				func (sck *ShardCtrler) recover() {`)
		}
		out, _ := onCode(t, command.Success, dir, "run", "shardkv1/TestConcurrentReliable5C",
			"-seeds=1")
		require.Contains(t, out, "ok: 1 seed of 1 scenario")
	}
}

// The course names no RPC for snapshots, so scenarios must know it in other spellings.
func TestScenariosSeeSnapshotsUnderOtherNames(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := variant(t)
	change(t, dir, "raft/raft.go", ") InstallSnapshot(", ") InstallSnapShot(",
		"Raft.InstallSnapshot", "Raft.InstallSnapShot")
	for _, name := range []string{"raft/TestCrashDuringInstall", "kvraft/TestFarBehindFollower"} {
		out, _ := onCode(t, command.Success, dir, "run", name, "-seeds=1", "-v")
		require.NotContains(t, out, "not tried")
	}
}

// The raftapi of 2026 has no Kill. It takes the place of ours if a student has added to it.
func TestRSMPassesWithItsOwnRaftAPI(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := in2025(t, variant(t))
	adopt(t, dir, "raftapi", "main/6.5840/raftapi", "raftapi.go")
	change(t, dir, "raftapi/raftapi.go", "\tKill()\n", "\tMe() int\n",
		`import "6.824/raft"`, "", "= raft.ApplyMsg", `struct {
			CommandValid, SnapshotValid               bool
			Command                                   any
			Snapshot                                  []byte
			CommandIndex, SnapshotIndex, SnapshotTerm int
		}`)
	change(t, dir, "raft1/me.go", "", "package raft; func (rf *Raft) Me() int { return rf.me }")
	change(t, dir, "kvraft1/rsm/tinyrsm.go", "Op{r.me,", "Op{r.rf.Me(),")
	out, _ := onCode(t, command.Success, dir, "run", "rsm/TestRestartReplay4A", "-seeds=1")
	require.Contains(t, out, "ok: 1 seed of 1 scenario")

	change(t, dir, "kvraft1/rsm/tinyrsm.go", "r.n++", "r.typo++")
	_, _, errOut := labIn(t, t.Context(), moduleDir, "run", "rsm", "-code", dir)
	require.Contains(t, errOut, "r.typo undefined")
	require.NotContains(t, errOut, "Me undefined", "an error that only our raftapi causes")
}
