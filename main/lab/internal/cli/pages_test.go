package cli

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/labrpc/labtest/trace"
	"6.824/main/internal/command"
)

// fileOf returns the text of the file that a field of a report names.
func fileOf(t *testing.T, out, label string) string {
	t.Helper()
	m := regexp.MustCompile(`(?m)^  ` + label + ` +(.+\.(html|log))\b`).FindStringSubmatch(out)
	require.NotNil(t, m, "no %s in\n%s", label, out)
	return readFile(t, m[1])
}

const staysFollower = "rf.mu.Lock(); rf.role = 0; rf.mu.Unlock()"

func TestEveryRedHasItsPageAndLogLines(t *testing.T) {
	tier.Long(t, buildsCode)
	for name, bug := range map[string]string{"not shrunk": staysFollower,
		"died": `panic("oh")`, "frozen": `for n := 1; n != 0; n += 2 {}`,
		"cut off": `all = append(all, make([]byte, 1<<20))`} {
		t.Run(name, func(t *testing.T) {
			dir := withLoop(t, `log.Printf("I am %d", rf.me); time.Sleep(time.Millisecond); `+bug)
			change(t, dir, "raft/raft.go", `"bytes"`, `"bytes"; "log"`)
			out, _ := onCode(t, command.Failure, dir, "run", "raft/ReElection2A", "-seed=1",
				"-budget=1ms", "-patience=2s")
			require.Contains(t, fileOf(t, out, "page"), `<body class="play failure">`)
			require.Regexp(t, `s  raft/1 +I am 1\n`, fileOf(t, out, "log"))
		})
	}
}

func TestReplayNamesTheLogLinesThatWereAdded(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := withLoop(t, staysFollower)
	out, _ := onCode(t, command.Failure, dir, "run", "raft/ReElection2A", "-seed=1", "-budget=1m")
	require.NotContains(t, out, "\n  log ")
	change(t, dir, "raft/raft.go", `"bytes"`, `"bytes"; "log"`, "go rf.extra()",
		`go rf.extra(); log.Print("hello")`)
	again := regexp.MustCompile(`replay '?(.*\.case)`).FindStringSubmatch(out)
	require.NotNil(t, again, out)
	out, _ = onCode(t, command.Failure, "", "replay", again[1])
	require.Contains(t, fileOf(t, out, "log"), "hello")
}

func TestTracesOfShardedStoresHaveLeadersAndOwners(t *testing.T) {
	tier.Long(t, buildsCode)
	for test, dir := range map[string]string{"shardkv/TestJoinLeave": addShards(t, variant(t)),
		"shardkv1/TestJoinLeaveBasic5A": in2025(t, variant(t))} {
		file := "raft/raft.go"
		if strings.HasPrefix(test, "shardkv1") {
			file = "raft1/raft.go"
		}
		change(t, dir, file, "Kill() {", `Kill() { panic("oh");`)
		out, _ := onCode(t, command.Failure, dir, "run", test, "-seed=1", "-shrink=false", "-v")
		var roles []string
		groups := 0
		for _, e := range traceOf(t, out).Events {
			var state struct {
				Role   string
				Owners []int
			}
			if e.Kind == trace.Shown && json.Unmarshal(e.State, &state) == nil {
				slices.Sort(state.Owners)
				roles = append(roles, state.Role)
				groups = max(groups, len(slices.Compact(state.Owners)))
			}
		}
		require.True(t, slices.Contains(roles, "leader"), test)
		require.Equal(t, 2, groups, test)
	}
}
