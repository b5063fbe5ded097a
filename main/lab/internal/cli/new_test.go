package cli

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/freeport"
	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
	"6.824/main/lab/internal/learn/skeleton"
)

// requireSelfContained requires that the go command finds all of our packages that a module needs
// inside of it.
func requireSelfContained(t *testing.T, module string) {
	t.Helper()
	cmd := exec.Command("go", "list", "-mod=readonly", "-deps", "-test", "-f={{.Dir}}",
		".", "tool")
	cmd.Dir = module
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.Contains(t, string(out), filepath.Join(".lab", "labrpc", "labtest"))
	require.NotContains(t, string(out), filepath.Join(moduleDir, "labrpc"))
	require.FileExists(t, filepath.Join(module, ".github/workflows/lab.yml"))
	require.NotContains(t, readFile(t, module, ".lab/raft/raft.go"), "func Make(")
}

func TestNewModuleMoves(t *testing.T) {
	tier.Long(t, buildsCode)
	first, moved := filepath.Join(t.TempDir(), "first"), filepath.Join(t.TempDir(), "my lab")
	onCode(t, command.Success, "", "new", "raft", first)
	require.NoError(t, os.Rename(first, moved))
	requireSelfContained(t, moved)
	require.NotContains(t, readFile(t, moved, "README.md"), "our solutions of other labs")

	// It carries no other implementation, but lab has them.
	status, out, _ := labIn(t, t.Context(), moved, "run",
		"./raft/rafttest/tinyraft/TestInitialElection2A", "-seed=1")
	require.Equal(t, command.Success, status, out)
	require.Regexp(t, `(?s)^testing the library's code: .*not yours.\n$`, out)
	require.NotContains(t, out, "your code")

	// Neither lab run nor lab grade builds the copy.
	require.NoError(t, os.WriteFile(".lab/labrpc/broken.go", []byte("broken"), 0o644))
	for args, want := range map[string]string{
		"run Initial* -seed=1 -shrink=false":   "testing your code in ",
		"grade . -part=2A -seeds=1 -budget=0s": "0/3",
	} {
		status, out, errOut := labIn(t, t.Context(), moved, strings.Fields(args)...)
		require.Equal(t, command.Failure, status, out+errOut)
		require.Contains(t, out, want)
	}
}

func TestNewServiceServesAndHasATestThatCanFail(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := filepath.Join(t.TempDir(), "my service")
	onCode(t, command.Success, "", "new", "service", dir, "-lang", "zh")
	onCode(t, command.Success, "", "new", "-update", dir)
	code := readFile(t, dir, "machine.go")
	require.Contains(t, code, "状态机")
	status, out, errOut := labIn(t, t.Context(), dir, "run")
	require.Equal(t, command.Success, status, out+errOut)

	addr, err := freeport.Addr()
	require.NoError(t, err)
	build := exec.Command("go", "build", "-mod=readonly", "-o", "service.exe")
	build.Dir = dir
	require.NoError(t, build.Run())
	service := func(args ...string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), filepath.Join(dir, "service.exe"),
			append([]string{"-servers", addr}, args...)...)
		cmd.Dir = dir
		return cmd
	}
	for _, call := range [][]string{{"acquire", "door", "ann"}, {"owner", "door"}} {
		server := service("serve", "0")
		require.NoError(t, server.Start())
		output, err := service(call...).CombinedOutput()
		require.NoError(t, err, "%s", output)
		require.Equal(t, "door belongs to ann\n", string(output))
		require.NoError(t, server.Process.Kill())
		require.Error(t, server.Wait())
	}

	wrong := strings.Replace(code, "owner != op.Owner:", `op.Kind == "release":`, 1)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "machine.go"), []byte(wrong), 0o644))
	status, out, errOut = labIn(t, t.Context(), dir, "run")
	require.Equal(t, command.Failure, status, out+errOut)
	require.Contains(t, out, "both hold the lock")
}

func TestNewProtocolIsRedUntilItsNodesAgree(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := filepath.Join(t.TempDir(), "my protocol")
	onCode(t, command.Success, "", "new", "protocol", dir)
	onCode(t, command.Success, "", "new", "-update", dir)
	require.NotContains(t, readFile(t, dir, ".github/workflows/lab.yml"), "grade")
	require.Contains(t, readFile(t, dir, ".lab/raft/raft.go"), "func Make(")
	status, out, errOut := labIn(t, t.Context(), dir, "run", "./TestCalm", "-shrink=false")
	require.Equal(t, command.Failure, status, out+errOut)
	require.Contains(t, out, "linearizability")
	require.Contains(t, out, "or try -hints 1")
	require.Regexp(t, `code .*\n +protocol.go:\d+`, out, "code that can't stall is quoted, too")
	_, out, _ = labIn(t, t.Context(), dir, "list")
	require.Regexp(t, `TestCalm +clients put and get`, out)
	_, errOut = onCode(t, command.CannotRun, "", "grade", dir)
	require.Contains(t, errOut, "has no points")

	// Without crashes, it is enough that one node answers for all.
	code := readFile(t, dir, "protocol.go")
	for _, rpc := range []string{"Put(value", "Get(_"} {
		code = strings.Replace(code, rpc+" int, reply *Reply) {", fmt.Sprintf(`%s(value int,
			reply *Reply) {
			if n.me != 0 {
				n.peers[0].Call("Node.%[1]s", value, reply)
				return
			}`, rpc[:3]), 1)
	}
	require.NoError(t, os.WriteFile(filepath.Join(dir, "protocol.go"), []byte(code), 0o644))
	test := exec.Command("go", "test", "-mod=readonly", "-run=Calm|Reordering")
	test.Dir = dir
	output, err := test.CombinedOutput()
	require.NoError(t, err, "%s", output)

	// A message without a handler is one failure, at the line that sends it.
	wrong := strings.Replace(code, `Call("Node.Put", value, reply)`, `Send("Node.Pot", value)`, 1)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "protocol.go"), []byte(wrong), 0o644))
	_, out, _ = labIn(t, t.Context(), dir, "run", "./TestCalm", "-shrink=false")
	require.Regexp(t, `sent Pot:\s+protocol.go:\d+  n.peers\[0\].Send\("Node.Pot"`, out)
	require.NotContains(t, out, "vacuous")
	require.NoError(t, os.WriteFile(filepath.Join(dir, "protocol.go"), []byte(code), 0o644))

	// There are no hints on a check of the user's own.
	code = strings.Replace(readFile(t, dir, "protocol_test.go"), "w.Heal()",
		`w.Violate("my rule", "", "it broke")`, 1)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "protocol_test.go"), []byte(code), 0o644))
	_, out, _ = labIn(t, t.Context(), dir, "run", "./TestCalm", "-shrink=false")
	require.Contains(t, out, "my rule")
	require.NotContains(t, out, "-hints")
}

func TestNewModuleSaysWhichSolutionsItHas(t *testing.T) {
	tier.Long(t, "it type-checks the library")
	dir := filepath.Join(t.TempDir(), "mine")
	out, _ := onCode(t, command.Success, "", "new", "shardctrler", dir)
	for _, text := range []string{out, readFile(t, dir, "README.md")} {
		require.Equal(t, 1, strings.Count(text, "has our solutions of other labs (raft)"), text)
	}
}

// earlierModule returns a clone of a module that release 4ec09759 has begun on Windows.
func earlierModule(t *testing.T) string {
	dir := filepath.Join(t.TempDir(), "mine")
	require.NoError(t, skeleton.Write("raft", dir, moduleDir))
	require.NoError(t, os.Remove(filepath.Join(dir, "go.sum")))
	mod := "module example.com/raft\r\n\r\ngo 1.26\r\n\r\nrequire 6.824 v0.0.0\r\n\r\n" +
		"replace 6.824 => \"C:/Users/li/6.824\"\r\n\r\ntool 6.824/main/lab\r\n"
	require.NoError(t, os.WriteFile(filepath.Join(dir, "go.mod"), []byte(mod), 0o644))
	return dir
}

func TestUpdateMakesAnEarlierModuleSelfContained(t *testing.T) {
	tier.Long(t, "it type-checks the library twice")
	dir := earlierModule(t)
	code := readFile(t, dir, "raft.go")
	require.NoError(t, os.MkdirAll(filepath.Join(dir, ".lab", "notes"), 0o755))
	_, errOut := onCode(t, command.CannotRun, "", "new", "-update", dir)
	require.Contains(t, errOut, "is not a copy of the library")
	require.NoError(t, os.Remove(filepath.Join(dir, ".lab", "notes")))

	onCode(t, command.Success, "", "new", "-update", dir)
	requireSelfContained(t, dir)
	workflow := filepath.Join(dir, ".github/workflows/lab.yml")
	stale := filepath.Join(dir, ".lab/x")
	require.NoError(t, os.WriteFile(workflow, []byte("edited"), 0o644))
	require.NoError(t, os.WriteFile(stale, nil, 0o644))
	onCode(t, command.Success, "", "new", "-update", dir)
	require.NoFileExists(t, stale)
	require.Equal(t, "edited", readFile(t, workflow))
	require.Equal(t, code, readFile(t, dir, "raft.go"))
}

const forgetfulTests = `package p

import (
	"testing"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
)

func suite() *labtest.Suite {
	s := &labtest.Suite{Name: "p"}
	for _, name := range []string{"TestPlain", "TestForgotten", "TestRenamed", "TestSkipped"} {
		s.Scenarios = append(s.Scenarios, labtest.Scenario{Name: name, Run: func(*sim.World) {}})
	}
	return s
}

func TestPlain(t *testing.T)   { suite().Test(t) }
func TestRenaned(t *testing.T) { suite().Test(t) }
func TestSkipped(t *testing.T) { t.Skip(); suite().Test(t) }
func TestAll(t *testing.T)     { t.Skip(); suite().Run(t) }
`

func TestScenariosWithoutATestAreNamed(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := earlierModule(t)
	for _, name := range []string{"raft.go", "persister.go", "raft_test.go", "names_test.go"} {
		require.NoError(t, os.Remove(filepath.Join(dir, name)))
	}
	require.NoError(t, os.WriteFile(filepath.Join(dir, "p_test.go"), []byte(forgetfulTests),
		0o644))
	status, out, errOut := labIn(t, t.Context(), dir, "run")
	require.Equal(t, command.Success, status, errOut)
	require.Regexp(t, `not run, .*: TestForgotten TestRenamed TestSkipped\s+TestAll\n`, out)
	status, _, errOut = labIn(t, t.Context(), dir, "run", "./TestForgotten")
	require.Equal(t, command.CannotRun, status)
	require.Contains(t, errOut, "not run, since the test is missing")
}
