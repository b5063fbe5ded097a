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

// reachedFile is the environment variable that names the file of [Program.Unmutated].
const reachedFile = "LAB_REACHED"

// reachSource is a package's file with labReach, which sets a mutant's byte in that file. As a
// variable it gets no stall sites, and what it remembers is not reset between runs.
const reachSource = `package %s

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

// A Program is a binary with many mutants, of which each process chooses one.
type Program struct {
	Mutants []*Mutant
	Broken  []*Mutant // left out, because they don't compile after all
}

// Build calls build with files that contain the mutants, by path. The rules go by syntax, so odd
// code can mislead them: if the compiler rejects some mutants, Build tries again without them.
func Build(all []*Mutant, build func(texts map[string]string) error) (*Program, error) {
	p := &Program{Mutants: all}
	for {
		texts, err := p.texts()
		if err != nil {
			return nil, err
		}
		err = build(texts)
		broken, ok := errors.AsType[*gotool.BuildError](err)
		if !ok {
			return p, err
		}
		blamed := p.blame(broken.Output)
		if len(blamed) == 0 {
			return nil, err
		}
		var rest []*Mutant
		for _, m := range p.Mutants {
			if blamed[m] {
				p.Broken = append(p.Broken, m)
			} else {
				rest = append(rest, m)
			}
		}
		p.Mutants = rest
	}
}

// blame returns the mutants on the lines that the compiler names. For a line without any, it
// returns those of the function.
func (p *Program) blame(output string) map[*Mutant]bool {
	blamed := map[*Mutant]bool{}
	for _, at := range place.FindAllStringSubmatch(output, -1) {
		line, _ := strconv.Atoi(at[3])
		exact := slices.ContainsFunc(p.Mutants,
			func(m *Mutant) bool { return m.Line == line && m.fn.has(at[1], at[2], line) })
		for _, m := range p.Mutants {
			if m.fn.has(at[1], at[2], line) && (m.Line == line || !exact) {
				blamed[m] = true
			}
		}
	}
	return blamed
}

// texts returns the files that contain the mutants, and after them the version that
// [Program.Unmutated] chooses.
func (p *Program) texts() (map[string]string, error) {
	originals := map[string]string{}
	probes := map[*file][]edit.Edit{}
	var versions []map[string]string
	for i, m := range p.Mutants {
		f := m.fn.file
		originals[f.path] = f.text
		versions = append(versions, map[string]string{f.path: f.with(m.edits)})
		probes[f] = append(probes[f], edit.Insert(m.reached, fmt.Sprintf("labReach(%d); ", i)))
	}
	probed := map[string]string{}
	for f, edits := range probes {
		probed[f.path] = f.with(edits)
	}
	texts, merged := patch.MergeTexts(originals, append(versions, probed))
	for i, m := range p.Mutants {
		if !merged[i] { // it would run the unmutated code, and survive
			return nil, fmt.Errorf("mutant %s: the change is not valid Go", m.Name)
		}
	}
	for f := range probes {
		texts[filepath.Join(filepath.Dir(f.path), "lab_reach.go")] = fmt.Sprintf(reachSource,
			f.tree.Name.Name, reachedFile, len(p.Mutants))
	}
	return texts, nil
}

// Env returns the environment of a process that runs the i-th mutant.
func (p *Program) Env(i int) []string { return []string{fmt.Sprint(patch.Chosen, "=", i+1)} }

// Unmutated returns the environment of a process that runs the code as it is, and notes in a file
// which mutants' statements it reaches. Many processes may share the file.
func (p *Program) Unmutated(file string) []string {
	return append(p.Env(len(p.Mutants)), reachedFile+"="+file)
}

// Reached reads such a file, and reports for each mutant whether it was reached.
func (p *Program) Reached(file string) ([]bool, error) {
	notes, err := os.ReadFile(file)
	if errors.Is(err, os.ErrNotExist) { // no package of the binary has a mutant
		err = nil
	}
	reached := make([]bool, len(p.Mutants))
	for i, note := range notes {
		reached[i] = note != 0
	}
	return reached, err
}

// place matches a line in the output of the compiler.
var place = regexp.MustCompile(`(?:(\w[\w.-]*)[/\\])?([\w.-]+\.go):(\d+)`)
