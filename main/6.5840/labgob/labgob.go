// Package labgob is [6.824/labgob] under its name in the course since 2023.
package labgob

import (
	"io"

	"6.824/labgob"
)

// A LabEncoder writes values to a stream.
type LabEncoder = labgob.LabEncoder

// A LabDecoder reads the values of a [LabEncoder].
type LabDecoder = labgob.LabDecoder

// NewEncoder returns an encoder that writes to w.
func NewEncoder(w io.Writer) *LabEncoder { return labgob.NewEncoder(w) }

// NewDecoder returns a decoder that reads from r.
func NewDecoder(r io.Reader) *LabDecoder { return labgob.NewDecoder(r) }

// Register lets the type of value be sent inside an interface.
func Register(value any) { labgob.Register(value) }

// RegisterName is [Register] under a name of your choice.
func RegisterName(name string, value any) { labgob.RegisterName(name, value) }
