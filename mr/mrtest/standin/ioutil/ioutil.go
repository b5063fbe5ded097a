// Package ioutil stands in for the standard library's: see package standin. This package is not a
// stable API.
package ioutil

import (
	"io"
	"io/fs"

	"6.824/mr/mrtest/internal/system"
	"6.824/mr/mrtest/standin/os"
)

// What packages io and os have under newer names.
var (
	Discard   = io.Discard
	NopCloser = io.NopCloser
	ReadAll   = io.ReadAll
	ReadFile  = os.ReadFile
	TempDir   = os.MkdirTemp
	TempFile  = os.CreateTemp
	WriteFile = os.WriteFile
)

// ReadDir returns the entries of a directory, sorted by name.
func ReadDir(name string) ([]fs.FileInfo, error) {
	return system.Current().ListInfos("ioutil.ReadDir", name)
}
