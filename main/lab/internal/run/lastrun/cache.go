// Package lastrun remembers the results of earlier runs in the user's cache directory.
//
// It records which seeds have failed and which have been tried, so that a [Search] can retry the
// failed seeds and then continue with new ones. It also records which checks were violated, so
// that [Compare] can tell the user what an edit has fixed or broken.
package lastrun

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/run/runner"
)

// cacheNameBytes is the number of bytes of a hash that make up the name of a cache file.
const cacheNameBytes = 12

// cachePath returns the cache file for the suite and the code of job. The key distinguishes
// several files for the same code. The path depends on the code's directory and not on its
// content, so it stays the same when the code is edited.
func cachePath(job runner.Job, key any) (string, error) {
	dir, err := gotool.CacheDir()
	if err != nil {
		return "", err
	}

	// Each of these settings changes what a seed does or checks, so it needs a separate record.
	binary := job.Binary
	codeDir := cmp.Or(binary.CodeDir, binary.Dir)
	identity := fmt.Sprintln(codeDir, binary.OwnTests, binary.Stalls, binary.SuppressedFeatures,
		binary.ExtraFaults, binary.Year, job.Scenario.Suite, key)
	hash := sha256.Sum256([]byte(identity))
	return filepath.Join(dir, "seeds", fmt.Sprintf("%x.json", hash[:cacheNameBytes])), nil
}

// readJSON decodes the file at path into value.
func readJSON(path string, value any) error {
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	return json.Unmarshal(data, value)
}

// writeJSON writes value to a file that only the user can read, and creates its directory.
func writeJSON(path string, value any) error {
	data, err := json.Marshal(value)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return os.WriteFile(path, data, 0o600)
}
