package workspace

import (
	"fmt"

	"6.824/labrpc/labtest/shell"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

// A failure report ends with a command that repeats the failed run. This file composes templates
// for that command. The test framework fills in the placeholders {scenario} and {seed}.

// suiteRerunCommand returns the template for a suite that was built with opt. It returns "" if the
// framework's default, a "go test" command, reproduces the run.
func suiteRerunCommand(suite suites.Suite, opt gotool.BuildOptions) string {
	// "go test" does not use the deterministic runtime, and the default command works only at the
	// root of the module.
	goTestWorks := !opt.Seeded && suites.SameDir(suite.Root, ".")
	isNamedReference := suite.IsReference() && !suites.IsPathArg(suite.Name)
	if goTestWorks && !isNamedReference {
		return ""
	}

	command := basicRerunCommand(suite.Name, opt.Race)
	if opt.StallReferences {
		command += " -stalls"
	}
	if isNamedReference {
		// In a student's directory, the name of a lab alone would select the student's code.
		command += " -reference"
	}
	return command
}

// basicRerunCommand returns the template for the named suite.
func basicRerunCommand(suite string, race bool) string {
	return fmt.Sprintf("lab run %s/{scenario} -seed {seed}%s", shell.Quote(suite), raceFlag(race))
}

// codeRerunCommand returns the template for the named suite and the student's code at codePath.
func codeRerunCommand(suite, codePath string, race bool) string {
	return fmt.Sprintf("lab run %s/{scenario} -seed {seed} -code %s%s",
		suite, shell.Path(codePath), raceFlag(race))
}

// raceFlag returns the text to append to a command to enable the race detector, if race is true.
func raceFlag(race bool) string {
	if !race {
		return ""
	}
	return " -race"
}

// yearFlag returns the text to append to a command to select a year, unless year is 0.
func yearFlag(year int) string {
	if year == 0 {
		return ""
	}
	return fmt.Sprintf(" -year %d", year)
}
