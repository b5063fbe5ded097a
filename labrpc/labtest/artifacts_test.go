package labtest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

func TestPageKeepsItsNameUnlessAnotherSettingHasIt(t *testing.T) {
	dir := t.TempDir()
	*flags.pageDir, *flags.traceDir = dir, dir
	t.Cleanup(func() {
		*flags.pageDir, *flags.traceDir, *flags.faults = "", "", ""
		addedFaults = fault.Added{}
	})
	pageOf := func(added fault.Added) string {
		addedFaults = added
		r := withFaults(t, "drop=1%", func(_ *sim.World, ask func() int) { ask() })
		page := r.run(false).Page
		require.FileExists(t, page)
		require.FileExists(t, strings.TrimSuffix(page, ".html")+".jsonl")
		return filepath.Base(page)
	}
	const plain = "kit-TestIt-seed1.html"
	first, second := fault.Added{Drop: 1}, fault.Added{Drop: 2.5}

	require.Equal(t, plain, pageOf(first))
	extended := pageOf(second)
	require.Regexp(t, `^kit-TestIt-seed1-drop-2-5-[0-9a-f]{6}\.html$`, extended)
	require.Equal(t, plain, pageOf(first))
	require.Equal(t, extended, pageOf(second))
	require.Contains(t, pageOf(fault.Added{}), "-no-faults-")

	*flags.faults = filepath.Join(t.TempDir(), "faults.jsonl")
	require.NoError(t, os.WriteFile(*flags.faults, []byte("one"), 0o644))
	beforeEdit := pageOf(first)
	require.NoError(t, os.WriteFile(*flags.faults, []byte("two"), 0o644))
	require.NotContains(t, []string{plain, beforeEdit}, pageOf(first))
	*flags.faults = ""

	require.NoError(t, os.Remove(filepath.Join(dir, "kit-TestIt-seed1.jsonl")))
	require.NotEqual(t, plain, pageOf(fault.Added{Drop: 3}), "the page is still there")
	require.NoError(t, os.Remove(filepath.Join(dir, plain)))
	require.Equal(t, extended, pageOf(second), "its own page would stay behind")
}

func TestTraceWithoutAPageKeepsItsName(t *testing.T) {
	dir := t.TempDir()
	t.Cleanup(func() { addedFaults = fault.Added{} })
	for _, drop := range []float64{1, 2} {
		addedFaults = fault.Added{Drop: drop}
		withFaults(t, "drop=1%", func(*sim.World, func() int) {}).runOnce(dir, nil)
	}
	files, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Len(t, files, 1)
}

func TestSettingsGetPortableAndDistinctNames(t *testing.T) {
	name := settingInName("crash=kv/*@1s..4s," + strings.Repeat("drop=1%,", 50))
	require.Regexp(t, `^crash-kv-1s-4s-[-a-z0-9]{1,40}$`, name)
	require.NotEqual(t, settingInName("pause=leader/2s"), settingInName("pause=leader@2s"))
}
