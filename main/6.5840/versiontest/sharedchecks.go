package versiontest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// These checks are shared by the suites that build on this package.
var (
	CheckErrorsMatchCourse = checks.Add(sim.Check{
		Name: "errors are the course's",
		Kind: contract.Safety,
	})
	CheckPutMakesOneVersion = checks.Add(sim.Check{
		Name:     "a put makes one version",
		Kind:     contract.Safety,
		Scripted: true, // it assumes that no put returns ErrMaybe
	})
)
