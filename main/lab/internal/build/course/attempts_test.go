package course

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
)

func parseTexts(t *testing.T, texts ...string) *parsedPackage {
	s := &parsedPackage{fset: token.NewFileSet()}
	for _, text := range texts {
		file, err := parser.ParseFile(s.fset, "a.go", text, parser.SkipObjectResolution)
		require.NoError(t, err)
		s.files = append(s.files, file)
	}
	return s
}

// raftWith returns a Raft with the bodies of Start and Snapshot, a tester, and one more file.
func raftWith(t *testing.T, start, snapshot, more string) []*ast.File {
	return parseTexts(t, `package raft
		type Persister struct{ state []byte }
		func (p *Persister) Keep(b []byte) { p.state = b }
		func (rf *Raft) Start(c any) (int, int, bool) { `+start+` }
		func (rf *Raft) Snapshot(i int, b []byte) { `+snapshot+` }
		func (rf *Raft) persist() {}
		func (rf *Raft) trim(i int) { rf.log = rf.log[i:] }
		func (rf *Raft) later(i int) { rf.mu.Lock(); DPrintf("%d", i); rf.later(i) }`,
		`package raft; type rfsrv struct{}
		func (s *rfsrv) Start(c any) (int, int, bool) { s.p.Save(nil, nil) }`, more).files
}

func TestAnyAttemptMakesAPartWritten(t *testing.T) {
	const all, others = "[log persistence snapshots]", "[log snapshots]"
	for _, c := range []struct{ start, snapshot, more, want string }{
		{"", "", "", all},
		{"n := 0; n = rf.term; return -1, n, true", "rf.later(i)", "", all},
		{"rf.log = append(rf.log, c)", "", "", "[persistence snapshots]"},
		{"rf.requests <- c", "go rf.trim(i)", "", "[persistence]"},
		{"", "other.Compact(i)", "", "[log persistence]"},
		{"", "last = i", "var last int", "[log persistence]"},
		{"", "", "func save(s Saver) { s.SaveRaftState(nil) }", others},
		{"", "", "var save = (*Persister).Keep", others},
		{"", "", "func (rf *Raft) save() { rf.persister.state = nil }", others},
		{"", "", "func (l *Log) persist() { e.Encode(l) }", others},
		{"", "rf.trimLogFrom(i)", "", "[log persistence]"},
		{"", "rf.logf(i); rf.debugState()", "", all},
		{"", "", "func (rf *Raft) lead() { rf.state = leader }", all},
	} {
		files := raftWith(t, c.start, c.snapshot, "package other\n"+c.more)
		require.Equal(t, c.want, fmt.Sprint(unattemptedParts("raft", files)), c)
	}
}

func TestAttemptsOfAStore(t *testing.T) {
	const call, compare = "kv.rf.Snapshot(1, nil)", "if size > kv.maxraftstate { kv.rf.Cut() }"
	for _, c := range []struct{ snapshot, apply, want string }{
		{"rf.trim(i)", "kv.maxraftstate = maxraftstate", "[snapshots]"},
		{"rf.trim(i)", call, "[]"},
		{"", compare + "; " + call, "[snapshots]"},
		{"", compare, "[]"},
	} {
		files := raftWith(t, "rf.persister.Keep(nil)", c.snapshot,
			"package kvraft; func (kv *KVServer) apply() { "+c.apply+" }")
		require.Equal(t, c.want, fmt.Sprint(unattemptedParts("kvraft", files)), c)
	}
}

func TestStubsDoNothing(t *testing.T) {
	for text, stub := range map[string]bool{
		`func (kv *KV) Get(a *A, r *R) { log.Print("todo") }`:                        true,
		"func (kv *KV) Get(a *A, r *R) {}; func (ck *Clerk) Get() { ck.ask() }":      true,
		"func (*KV) Get(a *A, r *R) { handle(a, r) }":                                false,
		"var data string; func (*KV) Get(a *A, r *R) { r.Value = data }":             false,
		"func (kv *KV) Get(a *A, r *R) { kv.do() }; func (noCache) Get() {}":         false,
		"func (kv *KV) Get(a *A, r *R) {}; func (kv *KV) Put(a *A, r *R) { kv.f() }": false,
	} {
		pkg := parseTexts(t, "package p\n"+text)
		_, found := pkg.stubs()["Get"]
		require.Equal(t, stub, found && !pkg.hasAlternativeHandler("Get"), text)
	}
}

func TestSnapshotOfTheSkeletonIsAStub(t *testing.T) {
	for body, want := range map[string]bool{
		"return nil": true, "return encode(kv.data)": false,
		"e.Encode(kv.data); return nil": false,
	} {
		code := parseTexts(t, "package kv\nfunc (kv *KV) Snapshot() []byte { "+body+" }")
		_, stub := findSnapshotEncoder(code.files)
		require.Equal(t, want, stub, body)
	}
}

// A store that passes -1 to the library's rsm has a bug: its snapshots are not unwritten.
func TestSnapshotThatNobodyCallsIsAnAttempt(t *testing.T) {
	for body, attempt := range map[string]bool{"return nil": false, "return kv.encode()": true} {
		dir := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(dir, "server.go"),
			[]byte("package kv\nfunc (kv *KV) Snapshot() []byte { "+body+" }"), 0o644))
		parts, _ := FindUnattemptedParts("kvraft", dir)
		require.Equal(t, attempt, len(parts) == 0, body)
		parts, _ = FindUnattemptedParts("raft", dir)
		require.Contains(t, parts, contract.Snapshots, "Raft's Snapshot is another method")
	}
}

func TestSnapshotsOfAnEarlierLabAreNoAttempt(t *testing.T) {
	const takes = "package p\nfunc (s *S) apply() { s.rf.Snapshot(1, s.Snapshot()) }\n" +
		"func (s *S) Snapshot() []byte { return s.encode() }"
	for _, c := range []struct{ lab, earlier, code, want string }{
		{"shardkv1", "rsm", "func (kv *KV) Snapshot() []byte { return nil }",
			"[snapshots] [snapshots]"},
		{"kvraft1", "rsm", "func (kv *KV) Snapshot() []byte { return kv.encode() }", "[] []"},
		{"shardkv", "shardctrler", "", "[snapshots] []"},
		{"shardkv", "shardctrler", "func (kv *KV) apply() { kv.rf.Snapshot(1, nil) }", "[] []"},
	} {
		dir := t.TempDir()
		require.NoError(t, os.CopyFS(dir, fstest.MapFS{
			"server.go": {Data: []byte("package kv\n" + c.code)},
			EarlierLabsDir + "/" + c.earlier + "/server.go": {Data: []byte(takes)},
		}))
		require.Equal(t, c.want, fmt.Sprint(FindUnattemptedParts(c.lab, dir)), c)
	}
}
