package compat

import (
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// upgrade takes those steps of the page on upgrading that the examples need.
var upgrade = strings.NewReplacer(
	`"6.824/raft/rsm/clerk"`, `"6.824/raft/rsm/clerk"; "6.824/raft/rsm/service"`,
	"clerk.Service", "service.Server",
	"clerk.NewService", "service.Start",
	"p.CheckCapture(&config)", "",
).Replace

// The release's own tests have shown that its README and its guide quote the code of these two
// packages. Here that code is a user's, in another module.
func TestExamplesPass(t *testing.T) {
	release, module := lastRelease(t), t.TempDir()
	// The counter's test starts its servers with an internal package, so that is copied too.
	const helper = "main/internal/children"
	importCopy := strings.NewReplacer("6.824/"+helper, "user/children").Replace
	all := func(string) bool { return true }
	copyCode(t, filepath.Join(module, "children"), filepath.Join(release, helper), isSource,
		importCopy)
	examples := []string{"main/examples/counter", "labrpc/labtest/twophase"}
	for _, dir := range examples {
		copyCode(t, filepath.Join(module, path.Base(dir)), filepath.Join(release, dir), all,
			func(code string) string { return upgrade(importCopy(code)) })
	}
	write(t, filepath.Join(module, "go.sum"), read(t, filepath.Join(release, "go.sum")))
	write(t, filepath.Join(module, "go.mod"), read(t, filepath.Join(release, "go.mod")))
	run(t, module, "go", "mod", "edit", "-module=user")
	useWorkTree(t, module)

	for _, dir := range examples {
		out := run(t, module, "go", "test", "-v", "-skip=^TestGuide", "./"+path.Base(dir))
		require.Contains(t, out, "--- PASS")
	}
}
