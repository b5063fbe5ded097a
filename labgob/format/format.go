// Package format checks the versions of stored data. main/docs/formats.md lists the formats.
package format

import (
	"errors"
	"fmt"
)

// ErrNewer means that a later release wrote the data. The data is not damaged, and whoever
// returns this error has not changed it. Use it with errors.Is.
var ErrNewer = errors.New("newer format")

// Check returns an error that wraps [ErrNewer] if version is greater than latest, the last one
// that the caller reads. what names the kind of data, such as "trace".
func Check(what string, version, latest int) error {
	if version <= latest {
		return nil
	}
	return fmt.Errorf("%w: %s of version %d, but this release reads up to version %d; upgrade it",
		ErrNewer, what, version, latest)
}
