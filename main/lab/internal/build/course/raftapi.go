package course

import (
	"go/ast"

	"6.824/labrpc/labtest/contract"
)

// An APIError reports that a Raft implementation does not have the course's API, so the suite
// can't be built against it. Unlike [ErrMissing], it means that the lab has been written.
type APIError string

func (e APIError) Error() string { return string(e) }

// makeParamCount is the number of parameters of the course's Make(peers, me, persister, applyCh).
const makeParamCount = 4

// checkRaftAPI returns a message that explains why the suite can't create the Raft in dir, or the
// zero message if it finds no problem. files is the parsed package, and usesLabrpc says whether
// the code imports labrpc.
//
// The check is purely syntactic. Mismatched types are left to the compiler.
func checkRaftAPI(dir string, files []*ast.File, usesLabrpc bool) contract.Message {
	problem := checkMake(files, usesLabrpc)
	if problem.IsZero() {
		return contract.Message{}
	}
	return contract.Say("the Raft in %s has another API than MIT's course: %s.\n"+
		"The tests call Make(peers, me, persister, applyCh). Add such a function, or see\n"+
		"main/docs/reference/other-apis.md.", dir, problem)
}

// checkMake returns what is wrong with the package's Make, or the zero message. It accepts a Make
// that is a variable. If files with different build tags each declare Make, one valid declaration
// is enough.
func checkMake(files []*ast.File, usesLabrpc bool) contract.Message {
	if !declaredNames(files)["Make"] {
		return contract.Say("it has no function Make")
	}

	var problem contract.Message
	for fn := range funcDecls(files...) {
		if qualifiedName(fn) != "Make" {
			continue
		}
		paramCount := fn.Type.Params.NumFields()
		switch {
		case paramCount == makeParamCount && !usesLabrpc:
			problem = contract.Say("its peers must be ends of the course's package labrpc")
		case paramCount != makeParamCount && !isVariadic(fn):
			problem = contract.Say("its Make must have %d parameters, not %d",
				makeParamCount, paramCount)
		default:
			return contract.Message{}
		}
	}
	return problem
}
