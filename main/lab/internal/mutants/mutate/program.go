package mutate

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"

	"6.824/main/lab/internal/build/edit"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/patch"
)

// A Program is a binary that contains many mutants. An environment variable selects the one that a
// process runs. One more variant runs the unmutated code with probes, which record the mutated
// statements that it reaches.
type Program struct {
	Mutants []*Mutant
	Broken  []*Mutant // mutants that were dropped because they do not compile
}

// coverageVariable is the environment variable that names the file to which the probes write.
const coverageVariable = "LAB_REACHED"

// probeSource is the format string for a Go file that is added to each mutated package. Its
// arguments are the package's name, [coverageVariable], and the number of mutants. The probe
// labReach(i) sets byte i of the coverage file.
//
// The probe is a closure in a variable so that the simulator's source instrumentation skips it.
// Otherwise, delays would be inserted into it, and its state would be reset between seeds.
const probeSource = `package %s

import "os"

var labReach = func() func(int) {
	file, _ := os.OpenFile(os.Getenv(%q), os.O_WRONLY|os.O_CREATE, 0o644)
	var seen [%d]bool
	return func(mutant int) {
		if !seen[mutant] {
			seen[mutant] = true
			file.WriteAt([]byte{1}, int64(mutant))
		}
	}
}()
`

// Build merges mutants into their source files, and passes the files, keyed by path, to compile.
// Unusual code can lead to mutants that the compiler rejects. Build drops those and tries again.
func Build(mutants []*Mutant, compile func(sources map[string]string) error) (*Program, error) {
	program := &Program{Mutants: mutants}
	for {
		sources, err := program.sources()
		if err != nil {
			return nil, err
		}
		err = compile(sources)
		compileErr, ok := errors.AsType[*gotool.BuildError](err)
		if !ok {
			return program, err
		}

		rejected := program.rejectedMutants(compileErr.Output)
		if len(rejected) == 0 {
			return nil, err
		}
		var kept []*Mutant
		for _, mutant := range program.Mutants {
			if rejected[mutant] {
				program.Broken = append(program.Broken, mutant)
			} else {
				kept = append(kept, mutant)
			}
		}
		program.Mutants = kept
	}
}

// positionPattern matches a position such as "raft/log.go:12" in the compiler's output. It
// captures the optional directory, the file and the line.
var positionPattern = regexp.MustCompile(`(?:(\w[\w.-]*)[/\\])?([\w.-]+\.go):(\d+)`)

// rejectedMutants returns the mutants on the lines that the compiler's output names. If such a
// line has no mutant, all mutants of the enclosing function are rejected.
func (p *Program) rejectedMutants(output string) map[*Mutant]bool {
	rejected := map[*Mutant]bool{}
	for _, groups := range positionPattern.FindAllStringSubmatch(output, -1) {
		number, _ := strconv.Atoi(groups[3]) // The pattern allows only digits.
		line := sourceLine{dir: groups[1], file: groups[2], number: number}

		inFunction := slices.DeleteFunc(slices.Clone(p.Mutants), func(m *Mutant) bool {
			return !m.fn.containsLine(line)
		})
		isOnLine := func(m *Mutant) bool { return m.Line == number }
		lineHasMutant := slices.ContainsFunc(inFunction, isOnLine)
		for _, mutant := range inFunction {
			if isOnLine(mutant) || !lineHasMutant {
				rejected[mutant] = true
			}
		}
	}
	return rejected
}

// sources returns the merged source files by path. Variant i is mutant i, and the last variant is
// the unmutated code with probes.
func (p *Program) sources() (map[string]string, error) {
	originals := map[string]string{}
	probes := map[*file][]edit.Edit{}
	var variants []map[string]string
	for i, mutant := range p.Mutants {
		file := mutant.fn.file
		originals[file.path] = file.text
		variants = append(variants, map[string]string{file.path: file.editedText(mutant.edits)})
		probe := edit.Insert(mutant.probePos, fmt.Sprintf("labReach(%d); ", i))
		probes[file] = append(probes[file], probe)
	}
	withProbes := map[string]string{}
	for file, edits := range probes {
		withProbes[file.path] = file.editedText(edits)
	}

	sources, isMerged := patch.MergeTexts(originals, append(variants, withProbes))
	for i, mutant := range p.Mutants {
		if !isMerged[i] { // Selecting it would run the unmutated code, so it would seem to survive.
			return nil, fmt.Errorf("mutant %s: the change is not valid Go", mutant.Name)
		}
	}
	for file := range probes {
		path := filepath.Join(filepath.Dir(file.path), "lab_reach.go")
		packageName := file.tree.Name.Name
		sources[path] = fmt.Sprintf(probeSource, packageName, coverageVariable, len(p.Mutants))
	}
	return sources, nil
}

// Env returns the environment variables that select the mutant with the given index.
func (p *Program) Env(index int) []string {
	return []string{fmt.Sprintf("%s=%d", patch.SelectorEnvVar, index+1)}
}

// UnmutatedEnv returns the environment variables that select the unmutated code, and make it
// record the mutants that it reaches in coverageFile. Many processes may share that file.
func (p *Program) UnmutatedEnv(coverageFile string) []string {
	return append(p.Env(len(p.Mutants)), coverageVariable+"="+coverageFile)
}

// ReadCoverage reads coverageFile, and reports for each mutant whether its statement was executed.
func (p *Program) ReadCoverage(coverageFile string) ([]bool, error) {
	// The file does not exist if the binary includes no mutated package.
	flags, err := os.ReadFile(coverageFile)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	reached := make([]bool, len(p.Mutants))
	for i, flag := range flags {
		reached[i] = flag != 0
	}
	return reached, nil
}
