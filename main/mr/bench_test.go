package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/mr/mrtest"
)

// BenchmarkCommand runs whole jobs, with the start and the end of their processes.
func BenchmarkCommand(b *testing.B) {
	for _, c := range []struct{ files, kB int }{{1, 1}, {20_000, 1}, {1, 40_000}} {
		b.Run(fmt.Sprintf("files=%d/kB=%d", c.files, c.kB), func(b *testing.B) {
			in, out := b.TempDir(), b.TempDir()
			for i := range c.files {
				text := strings.Repeat(mrtest.Text(i, 1000)+"\n", c.kB)
				path := filepath.Join(in, fmt.Sprint(i))
				require.NoError(b, os.WriteFile(path, []byte(text), 0o644))
			}
			for b.Loop() {
				_, stderr, status := mrIn(b, out, "wc", in)
				require.Zero(b, status, stderr)
			}
		})
	}
}
