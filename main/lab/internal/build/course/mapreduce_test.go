package course

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// Jobs of real processes run side by side, and the course's code has one socket per user.
func TestRealProcessesGetSocketsOfTheirOwn(t *testing.T) {
	r := repoWith(t, "mr/rpc.go", `func masterSock() string { return "" }`)
	for _, real := range []bool{true, false} {
		dir := t.TempDir()
		_, err := r.Write(dir,
			Kit{ModulePath: "6.824", Dir: "../../../../..", UseRealProcesses: real}, "mr")
		require.NoError(t, err)
		if text := readFile(t, dir, copyModule, "mr/rpc.go"); real {
			require.Regexp(t, `import labos "os"(?s:.*)MR_SOCKET`, text)
		} else {
			require.NotContains(t, text, "MR_SOCKET")
		}
	}
}

// Otherwise a grade would say that the submission has two versions of its MapReduce.
func TestTheFolderOfALabIsNoRepository(t *testing.T) {
	require.NotEmpty(t, PackageDir("testdata/mapreduce/src", "mr"))
	require.Empty(t, PackageDir("testdata/mapreduce/src/mr", "mr"))
}
