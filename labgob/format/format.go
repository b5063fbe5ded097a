// Package format protects data that you store. [CheckLayout] tells a test that a stored type has
// changed, and [Check] refuses data that a newer version of your program has written.
// main/docs/reference/formats.md lists the formats.
package format

import (
	"encoding/json"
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
	return fmt.Errorf("%w: %s of version %d, but this release reads up to version %d; "+
		"use a later release", ErrNewer, what, version, latest)
}

// CheckJSON is [Check] for the version in a field of a JSON object. It ignores the other fields,
// whose types a later version may have changed, and returns nil if there is no such version.
func CheckJSON(what string, object []byte, field string, latest int) error {
	var fields map[string]json.RawMessage
	var version int
	if json.Unmarshal(object, &fields) != nil || json.Unmarshal(fields[field], &version) != nil {
		return nil
	}
	return Check(what, version, latest)
}
