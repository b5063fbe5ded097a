// Package handin turns the folders and archives that students hand in into private copies of their
// code.
//
// [List] finds the submissions of a class, [Unpack] copies one of them into a directory of its
// own, and [Copy.Find] locates the code of a lab in that copy.
package handin

import "6.824/labrpc/labtest/contract"

// A Refusal is an error for a submission that cannot be graded as it is, such as a damaged
// archive, but that may not deserve zero points. The submission gets no grade until a teacher has
// looked at it.
type Refusal struct {
	reason       contract.Message
	isBadArchive bool // whether the cause is a damaged archive, or one in an unsupported format
}

func (r *Refusal) Error() string { return r.reason.String() }

// Message returns the reason in a form that can be translated.
func (r *Refusal) Message() contract.Message { return r.reason }

// Refuse returns a [Refusal] with a formatted reason.
func Refuse(format string, args ...any) error {
	return &Refusal{reason: contract.Say(format, args...)}
}
