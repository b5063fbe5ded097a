package cli

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
)

const plainSave = "rf.persister.SaveStateAndSnapshot(w.Bytes(), rf.snapshot)"

func TestRaftMayWriteToItsPersisterInAnyWay(t *testing.T) {
	tier.Long(t, buildsCode)
	const keep = "func (p *Persister) Keep(b []byte) error { p.mu.Lock(); defer p.mu.Unlock(); " +
		"for _, to := range []*[]byte{&p.state} { *to = b }; return nil }\n"
	const unseen = "not checked: that votes and entries are saved in time"
	for save, check := range map[string]func(require.TestingT, any, any, ...any){
		"p.mu.Lock(); p.state = w.Bytes(); p.mu.Unlock()": require.NotContains,
		"to := &p.state; *to = w.Bytes()":                 require.Contains,
		"p.Keep(w.Bytes())":                               require.NotContains,
	} {
		dir := repository(t, "interleavings", "raft/raft.go", plainSave, "p := rf.persister; "+save,
			"func Make(", keep+"func Make(")
		out, _ := onCode(t, command.Success, dir, "run", "raft/TestPersist12C", "-seeds=1")
		check(t, out, unseen)
	}
}

func TestRulesReadAWrappedSnapshot(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "interleavings", "raft/raft.go",
		"w.Bytes(), rf.snapshot)", `w.Bytes(), append([]byte("box"), rf.snapshot...))`,
		"rf.persister.ReadSnapshot()", "rf.persister.ReadSnapshot()[3:]")
	args := []string{"run", "raft/TestLastCopy2D", "-seeds=6", "-year=2021", "-shrink=false"}
	out, _ := onCode(t, command.Success, dir, args...)
	require.NotContains(t, out, "not checked")

	change(t, dir, "raft/raft.go", " && rf.termAt(index) == term", "")
	out, _ = onCode(t, command.Failure, dir, args...)
	require.Contains(t, out, "a snapshot replaces what conflicts with it")
}
