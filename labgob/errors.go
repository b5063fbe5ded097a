package labgob

import (
	"errors"
	"fmt"
	"io"
)

// ErrNotRegistered means that the data names a type that has not been passed to [Register].
var ErrNotRegistered = errors.New("labgob: name not registered for interface")

var (
	errDepth      = fmt.Errorf("labgob: value cyclic or nested more than %d levels deep", maxDepth)
	errMapChanged = errors.New("labgob: map modified during encoding")
	errUndefined  = errors.New("labgob: undefined type")
	errInteger    = errors.New("labgob: malformed integer")
	errField      = errors.New("labgob: field number out of range")
	errLength     = errors.New("labgob: length exceeds input size")
	errSingleton  = errors.New("labgob: non-zero delta for singleton")
	errExtra      = errors.New("labgob: extra data after value")
	errNoMatch    = errors.New("labgob: no matching fields")
)

// noEOF turns io.EOF into io.ErrUnexpectedEOF.
func noEOF(err error) error {
	if err == io.EOF {
		return io.ErrUnexpectedEOF
	}
	return err
}

// A fieldError is an error in a field of a struct.
type fieldError struct {
	in   *typeInfo // the outermost struct
	path string    // from there to the field, separated by dots
	err  error
}

// inField adds to err that it happened in the named field of a struct.
func inField(in *typeInfo, name string, err error) error {
	var f *fieldError
	if !errors.As(err, &f) {
		return &fieldError{in, name, err}
	}
	if len(f.path) < 200 { // enough to find the place
		f.in, f.path = in, name+"."+f.path
	}
	return err
}

func (e *fieldError) Error() string {
	return fmt.Sprintf("%v (in %v, field %s)", e.err, e.in.typ, e.path)
}

func (e *fieldError) Unwrap() error { return e.err }
