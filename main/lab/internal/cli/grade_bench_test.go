//go:build unix

package cli

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/metrics"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/screen"
)

// BenchmarkGradeClass grades different Rafts on one seed of part 2A. It reports the processor time
// of lab and its children, and the peak of lab's own memory.
func BenchmarkGradeClass(b *testing.B) {
	gradeRafts(b, 1) // fills the build cache
	for _, n := range []int{5, 50} {
		b.Run(fmt.Sprint("submissions=", n), func(b *testing.B) {
			before := processorTime(b)
			for b.Loop() {
				gradeRafts(b, n)
			}
			b.ReportMetric((processorTime(b)-before).Seconds()/float64(n*b.N), "cpu-s/submission")
			mapped := []metrics.Sample{{Name: "/memory/classes/total:bytes"}} // it never falls
			metrics.Read(mapped)
			b.ReportMetric(float64(mapped[0].Value.Uint64())/(1<<20), "peak-MB")
		})
	}
}

func gradeRafts(b *testing.B, n int) {
	class, out := b.TempDir(), b.TempDir()
	for i := range n {
		dir := filepath.Join(class, fmt.Sprint(i))
		require.NoError(b, os.CopyFS(dir, os.DirFS("../build/course/testdata/2022")))
		require.NoError(b, os.WriteFile(filepath.Join(dir, "src", "raft", "student.go"),
			fmt.Appendf(nil, "package raft\nvar Student = %d\n", i), 0o644))
	}
	var errOut strings.Builder
	status := Main(b.Context(), []string{"grade", "raft", "-class", class, "-part=2A", "-seeds=1",
		"-jobs=1", "-o", out, "-result", filepath.Join(out, "grades.jsonl"),
		"-contain=false"}, // The CPU time of a process in bubblewrap does not reach getrusage.
		screen.Plain(io.Discard), screen.Plain(&errOut))
	require.Zero(b, status, errOut.String())
}

func processorTime(b *testing.B) (used time.Duration) {
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var u syscall.Rusage
		require.NoError(b, syscall.Getrusage(who, &u))
		used += time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	return used
}
