//go:build linux

package wine_test

import (
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var enabled = flag.Bool("wine", false,
	"run TestWindows, which needs Wine and compiles for minutes")

// TestWindows types each command's main job into cmd, and pastes the commands that those print.
func TestWindows(t *testing.T) {
	if !*enabled {
		t.Skip("make windows runs it")
	}
	m := newMachine(t)
	for _, job := range []struct {
		name string
		do   func(machine)
	}{
		{"mr", mapReduce}, {"mrcoordinator", coordinator}, {"agreement", agreement}, {"kv", kv},
		{"pow", pow}, {"reference", reference}, {"raft", courseRaft},
		{"mapreduce", courseMapReduce}, {"new", newLab}, {"tour", tour}, {"readers", readers},
	} {
		t.Run(job.name, func(t *testing.T) { job.do(m.in(t, job.name)) })
	}
}

// readers runs the tests in readers_windows_test.go.
func readers(m machine) {
	onLinux(m.T, ".", []string{"GOOS=windows", "GOARCH=amd64", "CGO_ENABLED=0"}, "go", "test",
		"-c", "-trimpath", "-vet=off", "-o", filepath.Join(m.dir, "readers.exe"))
	m.run(0, "readers -test.v", "--- PASS: TestChangesWaitForReaders ")
}

// writeTexts writes the input that [machine.requireCounts] expects.
func (m machine) writeTexts() {
	write(m.T, filepath.Join(m.dir, "pg-1.txt"), []byte("to be or\r\nnot to be\r\n"))
	write(m.T, filepath.Join(m.dir, "pg-[二].txt"), []byte("be 好\r\n"))
}

// requireCounts checks that a folder has the output of wc, and nothing else of the job.
func (m machine) requireCounts(dir string) {
	m.Helper()
	require.Equal(m, []string{"be 3\n", "not 1\n", "or 1\n", "to 2\n", "好 1\n"},
		slices.Sorted(strings.Lines(m.read(dir+"/*"))))
}

func mapReduce(m machine) {
	m.writeTexts()
	m.run(0, `mr -o "my out" wc pg-*.txt`)
	m.requireCounts("my out")
	m.in(m.T, "mr/sequential").run(0, `mrsequential wc ..\pg-*.txt`)
	m.requireCounts("sequential")
}

func coordinator(m machine) {
	m.writeTexts()
	job := strings.Fields("-o out -journal journal pg-*.txt")
	first := m.serve("mrcoordinator", job...)
	require.Eventually(m, func() bool { return m.read("journal") != "" }, patience, poll)
	m.run(1, "mrcoordinator -o out -listen other pg-1.txt", "in use")
	m.run(1, "mrcoordinator -o other -listen other.sock -journal journal pg-1.txt", "in use")
	m.run(1, "mrcoordinator -o other pg-1.txt", "another coordinator is listening")
	first.kill()

	resumed := m.serve("mrcoordinator", job...)
	m.run(0, "mrworker -o out wc")
	resumed.wait(0)
	m.requireCounts("out")
	require.NoFileExists(m, filepath.Join(m.dir, "journal"))
}

func agreement(m machine) { m.run(0, "agreement -n 4 -protocols raft,pbft", `(?m)^pbft .*\d`) }

func kv(m machine) {
	out := m.serve("kv", "up", "-data", "my data", "-port", "0").await("Ctrl-C")
	get := m.find(`^ +(kv get .*)`, out)
	m.run(0, m.find(`^ +(kv put .*)`, out), "OK")
	m.run(0, get, "hello")
	// With the second server dead, only the first one's return makes a majority.
	m.run(0, "taskkill /f /pid "+m.find(`^s0 +(\d+) `, out))
	restarted := m.start(m.find(`^ +(kv serve .*)`, out)).await(" pid=")
	defer m.run(0, "taskkill /f /pid "+m.find(` pid=(\d+)`, restarted))
	m.run(0, "taskkill /f /pid "+m.find(`^s1 +(\d+) `, out))
	m.run(0, get, "hello")
}

func pow(m machine) {
	out := m.serve("pow", "up", "-data", "my data", "-port", "0").await("Ctrl-C")
	var last string
	for line := range strings.Lines(out) {
		if line = strings.TrimSpace(line); strings.HasPrefix(line, "pow cli ") {
			last = line
			m.run(0, line)
		}
	}
	// The block that confirms the payment has to reach the payee's node.
	for tries := 0; !strings.Contains(m.run(0, last), "1.50000000"); tries++ {
		require.Less(m, tries, 100, "the payment does not arrive")
	}
}

func reference(m machine) {
	const run = "lab run raft/TestInitialElection2A -seeds 4"
	m.run(0, run+" -shard 1/2 -result results/1.jsonl")
	m.run(0, run+" -shard 2/2 -result results/2.jsonl")
	m.run(0, "lab merge results", "ok: 4 seeds")
	require.NotContains(m, m.run(0, "lab completion bash", "complete "), "\r")
}

// checkOut copies a repository of the course into the folder src, with CRLF.
func (m machine) checkOut(name string) {
	tree := os.DirFS(filepath.Join(root, "main/lab/internal/build/course/testdata", name, "src"))
	require.NoError(m, fs.WalkDir(tree, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		text, err := fs.ReadFile(tree, name)
		write(m.T, filepath.Join(m.dir, "src", name), withCRLF(text))
		return err
	}))
}

// plant puts a bug into a file.
func (m machine) plant(file, right, wrong string) {
	text := m.read(file)
	require.Contains(m, text, right)
	write(m.T, filepath.Join(m.dir, file), []byte(strings.Replace(text, right, wrong, 1)))
}

// requireAgain pastes the line that repeats a failure, which must fail in the same way.
func (m machine) requireAgain(report string) {
	m.Helper()
	const check = `^ +(?:BROKEN|check) +(.*)`
	again := m.run(1, m.find(`^ +again +(.*)`, report))
	require.Equal(m, m.find(check, report), m.find(check, again))
}

func courseRaft(m machine) {
	m.checkOut("interleavings")
	// This builds first, since lab grade limits the time for that.
	m.run(0, "lab run raft/TestBasicAgree2B -seeds 2 -code src", "ok: 2 seeds")
	out := m.run(0, "lab grade raft -part 2A -seeds 1 -code src", `2A +15 +15 `)
	require.NotContains(m, out, "allocate", "Windows has no limit on memory")

	m.plant("src/raft/raft.go", "rf.votedFor == -1 || ", "true || ")
	// This lab is not on the PATH, so the report names it by its path.
	out = m.with(`WINEPATH=C:\Program Files\Go\bin`).run(1,
		`..\bin\lab run raft/TestManyElections2A -seed 3 -code src -hints 3`,
		`again +C:/`, `raft\.go:\d+`, "(?i)vote")
	require.NotContains(m, out, "stock")
	require.NotContains(m, out, "napshot", "the hints of other checks")
	m.requireAgain(out)
}

func courseMapReduce(m machine) {
	m.checkOut("mapreduce")
	m.run(0, "lab run mr -seeds 1 -code src", `ok: \d+ seeds`)
	m.plant("src/mr/worker.go", "os.Rename(f.Name()", `os.Rename(f.Name()+".tmp"`)
	m.requireAgain(m.run(1, "lab run mr/TestWc -seed 1 -code src", `worker\.go:\d+`,
		`no\s+such\s+file`)) // as on Linux
}

func newLab(m machine) {
	out := m.run(0, `lab new raft "my raft"`)
	m.run(0, m.find(`^ +(cd .*)`, out)+" && type raft.go", "func Make")
	m = m.in(m.T, "new/my raft").with("GOFLAGS=-vet=off")
	m.run(1, m.find(`^ +(.*lab run)`, out), `README\.md:\d+`)
	m.requireAgain(m.run(1, `go test . -run "TestRaft/.*2A"`, "leader"))
}

// tour also builds mutants, and replays their cases.
func tour(m machine) {
	m.run(0, "lab tour raft -o tour.html")
	require.Contains(m, m.read("tour.html"), "BROKEN   one vote per term")
}
