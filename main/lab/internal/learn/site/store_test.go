package site

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func write(t *testing.T, dir, name, text string) {
	t.Helper()
	require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
	require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
}

func TestStoreBuildsOnceForTheSameInputs(t *testing.T) {
	s := Store{Root: t.TempDir()}
	t.Setenv("LAB_CACHE", filepath.Dir(s.Root)) // which does not make the tree one of lab's copies
	write(t, s.Root, "raft/raft.go", "one")
	// builds reports whether Get has to build a file, during which meanwhile happens.
	builds := func(name string, meanwhile func()) (built bool) {
		t.Helper()
		data, err := s.Get(t.Context(), name, func() ([]byte, error) {
			built = true
			meanwhile()
			return []byte(name), nil
		})
		require.NoError(t, err)
		require.Equal(t, name, string(data))
		return built
	}
	nothing := func() {}
	_, err := s.Get(t.Context(), "a", func() ([]byte, error) { return nil, errors.New("no disk") })
	require.EqualError(t, err, "no disk")
	require.True(t, builds("a", nothing))
	require.False(t, builds("a", nothing))
	require.True(t, builds("b", nothing))

	write(t, s.Root, "public/index.html", "what lab site has written")
	require.False(t, builds("a", nothing))
	write(t, s.Root, "raft/raft.go", "two")
	require.True(t, builds("a", nothing), "an edit")
	t.Setenv("GOFLAGS", "-tags=other")
	require.True(t, builds("a", nothing), "other settings")

	require.True(t, builds("c", func() {
		require.NoError(t, os.Chtimes(filepath.Join(s.Root, "raft/raft.go"), time.Time{},
			time.Now().Add(time.Hour)))
	}))
	require.True(t, builds("c", nothing), "a file was saved during the first build")

	for name, text := range map[string]string{"vendor": "", "go.mod": "replace a => ../a"} {
		write(t, s.Root, name, text)
		require.True(t, builds("a", nothing), name)
		require.True(t, builds("a", nothing), "again with "+name)
		require.NoError(t, os.Remove(filepath.Join(s.Root, name)))
	}
	if os.Symlink(t.TempDir(), filepath.Join(s.Root, "raft/linked")) == nil {
		require.True(t, builds("a", nothing), "a linked folder")
		require.True(t, builds("a", nothing), "again with a linked folder")
	}

	s.Prebuilt = Files{"d": []byte("d")}
	require.False(t, builds("d", nothing))
}

func TestCarriedSiteCountsOnlyIfAllOfItMatches(t *testing.T) {
	dir, path := t.TempDir(), VersionedProgramPath("raft", []byte("program"))
	files := Files{ManifestPath: nil, LoaderPath: []byte("loader"), path: []byte("program")}
	files.AddStamp("ours", map[string]string{LoaderPath: LoaderPath, ProgramPath("raft"): path})
	require.NoError(t, files.Write(dir))
	require.Equal(t, Files{LoaderPath: []byte("loader"), ProgramPath("raft"): []byte("program")},
		ReadPrebuilt(dir, "ours"))
	require.Nil(t, ReadPrebuilt(dir, "others"))
	require.Nil(t, ReadPrebuilt(t.TempDir(), "ours"))

	write(t, dir, LoaderPath, "that of another Go")
	require.Nil(t, ReadPrebuilt(dir, "ours"))
	require.NoError(t, files.Write(dir))
	require.NoError(t, os.Remove(filepath.Join(dir, path)))
	require.Nil(t, ReadPrebuilt(dir, "ours"))
}
