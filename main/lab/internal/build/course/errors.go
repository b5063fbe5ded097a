package course

import (
	"errors"

	"6.824/labrpc/labtest/contract"
)

// ErrMissing means that a repository lacks something that is needed to test a lab, or that the
// student has not started the lab. Test for it with [errors.Is].
var ErrMissing = errors.New("missing")

// A missingError matches [ErrMissing], and describes what is missing in a translatable message.
type missingError struct {
	message contract.Message
}

// missingf returns a [missingError]. The format must be a constant, because it is also the key
// under which translations are looked up.
func missingf(format string, args ...any) error {
	return missingError{message: contract.Say(format, args...)}
}

// Error returns the message in English.
func (e missingError) Error() string { return e.message.String() }

// Message returns the message in its translatable form.
func (e missingError) Message() contract.Message { return e.message }

// Is reports whether target is [ErrMissing].
func (e missingError) Is(target error) bool { return target == ErrMissing }
