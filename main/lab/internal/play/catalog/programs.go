package catalog

import (
	"slices"
	"strconv"
)

// Programs maps the name of each WebAssembly program to the IDs of the labs that it contains. A
// single program with all labs would take too long to download.
var Programs = map[string][]string{
	"raft":      {"raft"},
	"agreement": {"generals", "paxos", "pbft"},
	"stores":    {"store", "shards"},
	"mr":        {"mr"},
	"ledger":    {"ledger"},
}

// MutantEnvVar is the environment variable that enables a mutant, which is a patched variant of a
// reference implementation. A program is built with all mutants, and runs at most one of them.
const MutantEnvVar = "LAB_PATCH"

// programEnvVar is the variable in the result of [Lab.Env] that tells the web page which of the
// [Programs] to load.
const programEnvVar = "LAB_PROGRAM"

// Mutants returns the patch files of all setups, without duplicates.
func Mutants() []string {
	var patches []string
	for _, lab := range Labs {
		for _, setup := range lab.Setups {
			if setup.Mutant != "" && !slices.Contains(patches, setup.Mutant) {
				patches = append(patches, setup.Mutant)
			}
		}
	}
	return patches
}

// MutantNumber returns the value of [MutantEnvVar] for the setup: the position of its patch in
// [Mutants], starting at 1. It returns "" if the setup has no mutant.
func (s *Setup) MutantNumber() string {
	if s.Mutant == "" {
		return ""
	}
	return strconv.Itoa(1 + slices.Index(Mutants(), s.Mutant))
}

// Env returns the environment variables that select the program and the mutant for a setup.
func (l *Lab) Env(setup *Setup) map[string]string {
	env := map[string]string{}
	for program, labIDs := range Programs {
		if slices.Contains(labIDs, l.ID) {
			env[programEnvVar] = program
		}
	}
	if setup.Mutant != "" {
		env[MutantEnvVar] = setup.MutantNumber()
	}
	return env
}
