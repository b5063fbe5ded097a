package cli

import (
	"context"
	"fmt"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/workspace"
)

// A reference is our own full solution of a lab, such as package raft. A full installation of lab
// includes all references. A handout, the copy of this library for students, leaves some out.

// allReferences reports whether every one of the suites tests a reference.
func allReferences(built []*workspace.BuiltSuite) bool {
	for _, suite := range built {
		if !suite.IsReference() {
			return false
		}
	}
	return true
}

// hasReferences reports whether the running lab command includes the references.
func hasReferences() bool {
	root, err := home.OwnTree()
	return err == nil && home.RequireSolutions(root) == nil
}

// requireReferences returns an error if the source tree at root lacks the references that the
// playground runs. For a Raft handout, the error suggests playing with the student's own Raft.
func requireReferences(root string) error {
	// A Raft handout never includes the references, so err is not nil for it.
	err := home.RequireSolutions(root)
	if syllabus.Of(home.HandoutLab(root)).Kind == syllabus.Raft {
		return fmt.Errorf("%w; lab play -code . plays with your Raft", err)
	}
	return err
}

// findTreeWithReferences returns the root of lab's source tree, or an error if that tree lacks the
// references.
func findTreeWithReferences(ctx context.Context) (string, error) {
	root, err := home.Find(ctx)
	if err != nil {
		return "", err
	}
	if err := home.RequireSolutions(root); err != nil {
		return "", err
	}
	return root, nil
}
