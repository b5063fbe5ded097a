package cli

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
)

const firstTest = "raft/TestInitialElection2A"

// The election timeouts come from a goroutine that init starts, which has a channel, a ticker and
// a context. The package also defines a flag, and init appends to a variable.
func TestInitializationWorksInEverySeed(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := withTimeout(t, "<-timeouts", `
var (
	timeouts = make(chan int)
	ticks    = time.NewTicker(time.Millisecond)
	life, _  = context.WithCancel(context.Background())
	most     = flag.Int("most", 300, "")
	inits    = &struct{ all []int }{}
	counts   = []int{0}
	boxed    = [1]any{&struct{ n int }{}}
	running  sync.WaitGroup
)

func init() {
	box := boxed[0].(*struct{ n int })
	counts[0]++
	box.n++
	if inits.all = append(inits.all, 1); len(inits.all)+counts[0]+box.n != 3 {
		panic("twice")
	}
	running.Go(func() {
		for {
			select {
			case timeouts <- rand.Intn(*most):
			case <-ticks.C:
			case <-life.Done():
			}
		}
	})
}`, `"sync"`, `"sync"; "context"; "flag"`)
	for _, race := range []string{"-race=false", "-race"} {
		onCode(t, command.Success, dir, "run", firstTest, "-seeds=30", "-jobs=1", race)
	}
}

// The goroutine that signal.Notify starts is not the package's, and can't change its settings.
func TestSettingOfTestMainOutlastsInitialization(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := withTimeout(t, "rand.Intn(300)", `var verbose bool
		func init() { signal.Notify(make(chan os.Signal, 1), os.Interrupt) }`,
		`"sync"`, `"sync"; "os"; "os/signal"`)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "src", "raft", "setting_test.go"), []byte(
		`package raft; import ("os"; "testing")
		func TestMain(m *testing.M) { verbose = true; os.Exit(m.Run()) }
		func TestSetting(t *testing.T) { if !verbose { t.Fatal("lost") } }`), 0o644))
	onCode(t, command.Success, dir, "run", "raft/TestSetting", "-own", "-seeds=3", "-jobs=1")
}

// A TestMain can fail a test that has passed, but can't pass one that has failed or has not run.
func TestVerdictsWithTestMain(t *testing.T) {
	tier.Long(t, buildsCode)
	for _, c := range []struct {
		name, body   string
		right, wrong int
	}{
		{"ignores the result", "m.Run(); os.Exit(0)", command.Success, command.Failure},
		{"fails afterwards", "m.Run(); os.Exit(1)", command.Failure, command.Failure},
		{"runs nothing", "os.Exit(0); m.Run()", command.CannotRun, command.CannotRun},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := withTimeout(t, "rand.Intn(300)", "")
			require.NoError(t, os.WriteFile(filepath.Join(dir, "src", "raft", "main_test.go"),
				[]byte(`package raft; import ("os"; "testing")
				func TestMain(m *testing.M) { `+c.body+` }
				func TestRight(t *testing.T) {}
				func TestWrong(t *testing.T) { t.Fatal("a wrong value") }`), 0o644))
			onCode(t, c.right, dir, "run", "raft/TestRight", "-own", "-seeds=3")
			onCode(t, c.wrong, dir, "run", "raft/TestWrong", "-own", "-seeds=3")
		})
	}
}

// Package names can't be initialized again. Then Raft, which registers with it, must not be.
func TestPackagesAreInitializedAgainAllOrNone(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := withTimeout(t, "rand.Intn(300)",
		"var unused = make(chan int)\nfunc init() { names.Claim() }",
		`"sync"`, `"sync"; "6.824/names"`)
	names := filepath.Join(dir, "src", "names")
	require.NoError(t, os.Mkdir(names, 0o755))
	require.NoError(t, os.WriteFile(filepath.Join(names, "names.go"), []byte(
		`package names; import "expvar"; func Claim() { expvar.NewInt("raft") }`), 0o644))
	onCode(t, command.Success, dir, "run", firstTest, "-seeds=3", "-jobs=1")
}

func TestLimitsOfTheSimulatorGiveNoVerdict(t *testing.T) {
	tier.Long(t, buildsCode)
	for want, code := range map[string][2]string{
		"Virtual time can't pass": {`_ "expvar"`, `var never = make(chan int)
			func draw() int { go func() { <-never }(); return rand.Intn(300) }`},
		"shares a channel": {`_ "expvar"`, `var asks = make(chan chan int)
			func init() { go func() { for c := range asks { c <- 1 } }() }
			func draw() int { c := make(chan int); asks <- c; return <-c }`},
		"has panicked: once only": {`"os"`, `var never = make(chan int)
			func init() { if os.Getenv("X1") != "" { panic("once only") }; os.Setenv("X1", "1") }
			func draw() int { return rand.Intn(300) }`},
	} {
		dir := withTimeout(t, "draw()", code[1]+"\nvar _ = rand.Int", `"sync"`, `"sync"; `+code[0])
		out, errOut := onCode(t, command.CannotRun, dir, "run", firstTest, "-patience=1s")
		require.Regexp(t, `(?s)no verdict: .*`+want+`.*such as Make`, errOut)
		require.NotContains(t, out, "FAIL")
		if strings.HasPrefix(want, "shares") {
			out, errOut = onCode(t, command.Failure, dir, "grade", "raft", "-part=2A", "-seeds=1")
			require.Contains(t, out+errOut, "no grade")
			require.NotContains(t, out, "0 of")
		}
	}
}

// An overlay adds a file to the kit that changes the headers in Go's goroutine dumps.
func TestUnreadableDumpsGiveNoVerdict(t *testing.T) {
	tier.Long(t, buildsCode)
	added, err := filepath.Abs("testdata/unreadable.go.txt")
	require.NoError(t, err)
	target := filepath.Join(moduleDir, "labrpc/labtest/internal/bubble/unreadable.go")
	overlay := filepath.Join(t.TempDir(), "overlay.json")
	content := fmt.Appendf(nil, `{"Replace": {%q: %q}}`, target, added)
	require.NoError(t, os.WriteFile(overlay, content, 0o644))
	t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -overlay="+overlay)

	onCode(t, command.Success, repository(t, "2022", ""), "run", firstTest)

	// This code stops virtual time, and only a dump can show that it does not spin.
	dir := withTimeout(t, "draw()", `var never = make(chan int)
		func draw() int { go func() { <-never }(); return rand.Intn(300) }`,
		`"sync"`, `"sync"; _ "expvar"`)
	out, errOut := onCode(t, command.CannotRun, dir, "run", firstTest, "-patience=1s")
	require.Regexp(t, `no verdict: .*goroutine dumps of `+runtime.Version(), errOut)
	require.NotContains(t, out, "FAIL")
	out, errOut = onCode(t, command.Failure, dir, "grade", "raft", "-part=2A", "-seeds=1")
	require.Contains(t, out+errOut, "no grade")
	require.Contains(t, out+errOut, runtime.Version())
	require.NotContains(t, out, "0 of")
}

// Each of the runtime's settings leaves the verdict and the report as they are.
func TestSettingsOfTheRuntime(t *testing.T) {
	tier.Long(t, buildsCode)
	right := repository(t, "2022", "")
	wrong := withTimeout(t, "rand.Intn(300) + deep(1)",
		"func deep(n int) int { return deep(n+1) }\n"+
			"func init() { debug.SetMaxStack(1 << 20) }", `"sync"`, `"sync"; "runtime/debug"`)
	for _, setting := range []string{"GOGC=off", "GOGC=10", "GOMEMLIMIT=32MiB", "GOMAXPROCS=64",
		"GOTRACEBACK=none", "GOTRACEBACK=crash", "GODEBUG=randseednop=1",
		"GODEBUG=gctrace=1,inittrace=1,tracebackancestors=9", "GODEBUG=panicnil=1,randautoseed=0",
		"GORACE=log_path=" + os.DevNull, "GOCOVERDIR=/nowhere", "GOTMPDIR=" + t.TempDir()} {
		t.Run(filepath.Base(setting), func(t *testing.T) {
			name, value, _ := strings.Cut(setting, "=")
			t.Setenv(name, value)
			onCode(t, command.Success, right, "run", firstTest)
			out, _ := onCode(t, command.Failure, wrong, "run", firstTest, "-seeds=1")
			require.Contains(t, out, "raft.go:")
		})
	}
}

func TestLabrpcInAnotherFolder(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "2022", "raft/raft.go", "/labrpc", "/sim/fakenet", "labrpc.", "fakenet.")
	require.NoError(t, os.MkdirAll(filepath.Join(dir, "src/sim/fakenet"), 0o755))
	write := func(text string) {
		require.NoError(t, os.WriteFile(filepath.Join(dir, "src/sim/fakenet/net.go"),
			[]byte("package fakenet\ntype ClientEnd struct{}\n"+
				"func (*ClientEnd) Call(string, any, any) bool { return false }\n"+text), 0o644))
	}
	write("")
	_, errOut := onCode(t, command.CannotRun, dir, "run", firstTest)
	require.Contains(t, errOut, "must be ends of the course's package labrpc")
	write("func MakeNetwork() {}")
	onCode(t, command.Success, dir, "run", firstTest)
}

// The code has a generic method, and its go.mod asks for the running Go, or for NEWER_GO if that
// is set. See main/docs/dev/go-versions.md.
func TestNewerGo(t *testing.T) {
	tier.Long(t, buildsCode)
	running, _, _ := strings.Cut(runtime.Version(), "-") // as in go1.27.5-X:nojsonv2
	newer := cmp.Or(os.Getenv("NEWER_GO"), running)
	t.Setenv("GOTOOLCHAIN", "auto")
	dir := withTimeout(t, "rf.same(rand.Intn(300))",
		"func (rf *Raft) same[T any](v T) T { return v }")
	require.NoError(t, os.WriteFile(filepath.Join(dir, "src/go.mod"),
		[]byte("module 6.824\n\ngo "+strings.TrimPrefix(newer, "go")), 0o644))
	_, errOut := onCode(t, command.Success, dir, "run", "raft/TestStalls", "-seeds=1")
	require.Empty(t, errOut)
	onCode(t, command.Success, dir, "grade", "raft", "-part=2A", "-seeds=1")
}

func TestInjectedFaults(t *testing.T) {
	tier.Long(t, buildsCode)
	correct := repository(t, "2022", "")
	out, _ := onCode(t, command.Success, correct, "run", firstTest, "-inject=swarm", "-seeds=2")
	require.Contains(t, out, "added faults: of 2 runs")
	out, _ = onCode(t, command.Success, correct, "run", "raft", "-inject=help")
	require.Contains(t, out, "raft takes these faults")
	require.Contains(t, out, "crash=leader")
	require.NotContains(t, out, "clock-skew")
	for faults, why := range map[string]string{"drop=100%": "Nothing was done",
		"bit-rot": "does not take the fault bit-rot"} {
		_, errOut := onCode(t, command.CannotRun, correct, "run", firstTest, "-inject="+faults)
		require.Contains(t, errOut, why)
	}
	dir := repository(t, "2022", "raft/raft.go", "persister.ReadRaftState()", "[]byte(nil)")
	onCode(t, command.Success, dir, "run", firstTest)
	out, _ = onCode(t, command.Failure, dir, "run", firstTest, "-inject=crash=500ms", "-v")
	require.Contains(t, out, " -inject crash=500ms")
	require.NotRegexp(t, `(?m)^fails |would pass`, out)
	require.NotContains(t, out, "the history differs")
}
