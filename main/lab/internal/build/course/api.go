package course

import (
	"go/ast"

	"6.824/labrpc/labtest/contract"
)

// An APIError says that a Raft has another API than the course's, so that its test can't build.
// It is no [ErrMissing]: the lab has been written, but for other tests.
type APIError string

func (e APIError) Error() string { return string(e) }

// otherAPI explains why the course's tests can't create the Raft in dir. It returns the zero
// message if they may be able to: the compiler decides whatever needs types.
func otherAPI(dir string, files []*ast.File, hasLabrpc bool) contract.Message {
	const want = 4 // peers, me, persister, applyCh
	var why contract.Message
	if !declared(files)["Make"] { // which may also be a variable
		why = contract.Say("it has no function Make")
	}
	for f := range funcDecls(files...) { // with build tags, there may be several
		if qualifiedName(f) != "Make" {
			continue
		}
		has := f.Type.Params.NumFields()
		if has == want && !hasLabrpc {
			why = contract.Say("its peers must be ends of the course's package labrpc")
			continue
		} else if has == want || isVariadic(f) {
			return contract.Message{}
		}
		why = contract.Say("its Make must have %d parameters, not %d", want, has)
	}
	if why.IsZero() {
		return why
	}
	return contract.Say("the Raft in %s has another API than MIT's course: %s.\n"+
		"The tests call Make(peers, me, persister, applyCh). Add such a function, or see\n"+
		`"Code of another shape" in main/docs/your-code.md.`, dir, why)
}
