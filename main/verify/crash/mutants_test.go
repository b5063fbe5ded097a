package crash

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// syncs matches the calls that make a file or a directory durable.
var syncs = regexp.MustCompile(
	`\b(fsys|d\.fs)\.SyncDir\([\w.]+\)|\bf\.(SyncData|sync)\(\)|\bs\.[\w.]+\.Sync\(\)`)

// skipper is added to each package. One build has all mutants, and a variable selects one.
const skipper = `package %s

import "os"

func mutant(name string, sync func() error) error {
	if os.Getenv("CRASH_MUTANT") == name {
		return nil
	}
	return sync()
}
`

// Each sync in the source is a mutant, which skips it. The other tests must notice.
func TestSkippedSyncsAreNoticed(t *testing.T) {
	dir := t.TempDir()
	overlay, mutants := mutate(t, dir)
	require.GreaterOrEqual(t, len(mutants), 14)
	binary := filepath.Join(dir, "mutants.exe")
	out, err := exec.Command("go", "test", "-c", "-vet=off", "-overlay", overlay, "-o", binary).
		CombinedOutput()
	require.NoError(t, err, "%s", out)
	for name, tests := range mutants {
		t.Run(name, func(t *testing.T) {
			cmd := exec.Command(binary, "-test.failfast", "-test.run", tests)
			cmd.Env = append(os.Environ(), "CRASH_MUTANT="+name)
			out, err := cmd.CombinedOutput()
			require.Error(t, err, "it has survived")
			_, story, found := strings.Cut(string(out), broken)
			require.True(t, found, "it has died of something else:\n%s", out)
			story, _, _ = strings.Cut(story, "\n")
			t.Log(story)
		})
	}
}

// mutate writes an overlay for go build. It returns the mutants, and the tests for each.
func mutate(t *testing.T, dir string) (overlay string, mutants map[string]string) {
	replace, mutants := map[string]string{}, map[string]string{}
	write := func(name string, b []byte) string {
		name = filepath.Join(dir, name)
		require.NoError(t, os.WriteFile(name, b, 0o600))
		return name
	}
	for folder, tests := range map[string]string{
		"../../../labgob/wal/files": "^TestFiles", "../../../raft/raftfiles": "^TestStorage",
	} {
		folder, err := filepath.Abs(folder)
		require.NoError(t, err)
		pkg := filepath.Base(folder)
		replace[filepath.Join(folder, "mutant.go")] = write(pkg, fmt.Appendf(nil, skipper, pkg))
		sources, err := filepath.Glob(filepath.Join(folder, "*.go"))
		require.NoError(t, err)
		for _, source := range sources {
			text, err := os.ReadFile(source)
			require.NoError(t, err)
			if strings.HasSuffix(source, "_test.go") {
				continue
			}
			file, lines := pkg+"-"+filepath.Base(source), strings.Split(string(text), "\n")
			for i, line := range lines {
				lines[i] = syncs.ReplaceAllStringFunc(line, func(call string) string {
					name := fmt.Sprintf("%s:%d", file, i+1)
					mutants[name] = tests
					return fmt.Sprintf("mutant(%q, func() error { return %s })", name, call)
				})
			}
			replace[source] = write(file, []byte(strings.Join(lines, "\n")))
		}
	}
	b, err := json.Marshal(struct{ Replace map[string]string }{replace})
	require.NoError(t, err)
	return write("overlay.json", b), mutants
}
