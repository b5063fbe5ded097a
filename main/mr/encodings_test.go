package main

import (
	"bytes"
	"compress/gzip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEncodings(t *testing.T) {
	dir := t.TempDir()
	put := func(name, contents string) {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(contents), 0o644))
	}
	wide := "\xff\xfe" + strings.Repeat("c\x00a\x00f\x00\xe9\x00\n\x00", 200_000) // two pieces
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	z.Write([]byte(wide))
	require.NoError(t, z.Close())
	put("wide", wide)
	put("packed", packed.String())
	put("short", packed.String()[:packed.Len()-4])
	put("late", strings.Repeat("\n", 100_000)+"\xce\xd2\xc3\xc7")

	out, errs, status := mrIn(t, dir, "-split", "1", "-textonly", "wc", "wide", "packed", "late")
	require.Zero(t, status, errs)
	require.Contains(t, out, "map           3 tasks")
	require.Equal(t, "café 400000\n", lines(t, filepath.Join(dir, "mr-out-*")))
	require.Contains(t, errs, "not read (not text in utf-8):\n  late\n")

	_, errs, status = mrIn(t, dir, "-skip", "wc", "late")
	require.Equal(t, 1, status)
	require.Contains(t, errs, "late: it is not text in utf-8; name its encoding, as in -encoding")
	require.Equal(t, "café 400000\n", lines(t, filepath.Join(dir, "mr-out-*")))

	_, errs, status = mrIn(t, dir, "words", "-encoding", "gbk", "late")
	require.Zero(t, status, errs)
	require.Equal(t, "们 1\n我 1\n", lines(t, filepath.Join(dir, "mr-out-*")))

	_, errs, status = mrIn(t, dir, "wc", "short")
	require.Equal(t, 1, status)
	require.Contains(t, errs, "short: the gzip file is cut short")
}

func TestStreamingInput(t *testing.T) {
	long := strings.Repeat(" ", 11<<20)
	many := strings.Repeat(long[:1023]+"\n", 11<<10) + "end"
	for _, c := range []struct{ phase, app, in, out string }{
		{"map", "wc", many, "^end\t1\n$"},
		{"map", "indexer", many, "^mr: .*in one piece, which is longer than the limit of 10 MiB"},
		{"map", "wc", long, "^mr: a line is longer than the limit of 10 MiB.*\n$"},
		{"reduce", "wc", long, "^mr: a line is longer than the limit of 10 MiB.*\n$"},
		{"reduce", "wc", "\ufeffa\t1\r\n\r\na\t2\r\n\r\n", "^a\t3\n$"},
		{"reduce", "wc", "a\tone\n", `^mr: .*"one" is not a count`},
	} {
		cmd := exec.Command(command, "-streaming", c.phase, c.app)
		cmd.Env, cmd.Stdin = append(os.Environ(), "GOMEMLIMIT=30MiB"), strings.NewReader(c.in)
		out, err := cmd.CombinedOutput()
		require.Regexp(t, c.out, string(out))
		require.Equal(t, strings.HasPrefix(c.out, "^mr:"), err != nil)
	}
}
