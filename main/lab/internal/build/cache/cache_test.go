package cache

import (
	"bytes"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// forThree returns a cache with room for three entries of [content].
func forThree(t *testing.T) Cache {
	return Cache{Dir: filepath.Join(t.TempDir(), "lab", "built"), Limit: 3500}
}

func content(n byte) []byte { return bytes.Repeat([]byte{n}, 1000) }

func names(t *testing.T, c Cache) []string {
	found, err := filepath.Glob(filepath.Join(c.Dir, "*"))
	require.NoError(t, err)
	return found
}

func TestDamagedEntryIsMissing(t *testing.T) {
	c := forThree(t)
	require.NoError(t, c.Put(Key{2}, content(2)))
	other, err := os.ReadFile(c.path(Key{2}))
	require.NoError(t, err)
	for name, damage := range map[string]func([]byte) []byte{
		"a bit":         func(b []byte) []byte { b[500] ^= 1; return b },
		"its checksum":  func(b []byte) []byte { b[len(b)-1] ^= 1; return b },
		"cut off":       func(b []byte) []byte { return b[:600] },
		"empty":         func([]byte) []byte { return nil },
		"zeros":         func(b []byte) []byte { return make([]byte, len(b)) },
		"another entry": func([]byte) []byte { return other },
	} {
		require.NoError(t, c.Put(Key{1}, content(1)))
		got, ok := c.Get(Key{1})
		require.True(t, ok)
		require.Equal(t, content(1), got)
		entry, err := os.ReadFile(c.path(Key{1}))
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(c.path(Key{1}), damage(entry), 0o600))
		_, ok = c.Get(Key{1})
		require.False(t, ok, name)
	}
}

func TestLeastRecentlyUsedFilesGo(t *testing.T) {
	c := forThree(t)
	require.NoError(t, c.Put(Key{1}, content(1)))
	require.NoError(t, c.Put(Key{2}, content(2)))
	killed := c.path(Key{9}) + ".123.tmp"
	require.NoError(t, os.WriteFile(killed, content(9), 0o600))
	for i, name := range []string{c.path(Key{1}), killed, c.path(Key{2})} {
		require.NoError(t, os.Chtimes(name, time.Time{}, time.Unix(int64(1e9+60*i), 0)))
	}
	c.Get(Key{1})
	require.NoError(t, c.Put(Key{3}, content(3)))
	require.Equal(t, []string{c.path(Key{1}), c.path(Key{2}), c.path(Key{3})}, names(t, c))
	require.NoError(t, c.Put(Key{4}, content(4)))
	require.NoError(t, c.Put(Key{5}, make([]byte, c.Limit)), "too large to keep")
	require.Equal(t, []string{c.path(Key{1}), c.path(Key{3}), c.path(Key{4})}, names(t, c))
}

func TestConcurrentUsersGetWholeEntriesWithinTheLimit(t *testing.T) {
	c := forThree(t)
	var users sync.WaitGroup
	for user := range 8 {
		users.Go(func() {
			for i := range 100 {
				n := byte(user+i) % 5
				if got, ok := c.Get(Key{n}); ok {
					assert.Equal(t, content(n), got)
				} else {
					_ = c.Put(Key{n}, content(n)) // another user may remove the temporary file
				}
			}
		})
	}
	users.Wait()
	require.NotEmpty(t, names(t, c))
	require.LessOrEqual(t, len(names(t, c)), 3)
}
