//go:build unix

package main

import (
	"archive/zip"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Each archive has the folders that kv up of a release left after a put and an append for each of
// 40 keys, without and with -groups 2 -hash.
func TestFoldersOfReleasesOpen(t *testing.T) {
	for _, name := range []string{"184a5fc5/plain", "184a5fc5/sharded", "599c6425/plain",
		"599c6425/sharded", "33380b72/plain", "33380b72/sharded", "3be58358/plain",
		"3be58358/sharded", "08ad94e6/plain", "08ad94e6/sharded", "fe66a795/plain",
		"fe66a795/sharded", "5710c6de/plain", "5710c6de/sharded"} {
		t.Run(name, func(t *testing.T) {
			release, name, _ := strings.Cut(name, "/")
			u := newUser(t)
			archive, err := zip.OpenReader("testdata/stored/" + release + ".zip")
			require.NoError(t, err)
			defer archive.Close()
			folder, err := fs.Sub(archive, name)
			require.NoError(t, err)
			require.NoError(t, os.CopyFS(filepath.Join(u.dir, "data"), folder))

			var want []string
			for i := 1; i <= 40; i++ {
				want = append(want, fmt.Sprintf("%d-key\t值%d", i, i))
			}
			for _, key := range []string{"new", "newer"} {
				up := u.up()
				u.ok("put " + key + " value")
				want = append(want, key+"\tvalue")
				require.ElementsMatch(t, want, strings.Split(strings.TrimSpace(u.ok("scan")), "\n"))
				require.Zero(t, u.signal(up, os.Interrupt))
			}
		})
	}
}
