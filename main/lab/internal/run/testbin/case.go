package testbin

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"strconv"
	"strings"

	"6.824/labgob/format"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/textfile"
)

// A Case is the header of a case file, which stores a minimized failure for "lab replay". The file
// begins with comments on how the test binary was built, and a line of JSON that names the test:
//
//	# code /home/ann/labs
//	# with -year 2024
//	{"case":"raft/TestBackup2B","package":"./raft","test":"TestBackup2B"}
//
// The rest of the file is read only by the test binary.
type Case struct {
	Name    string `json:"case"`    // name in the form "suite/scenario"
	Package string `json:"package"` // directory of the tests, relative to the module's root
	Test    string `json:"test"`    // full name of the test

	// Mutant is the patch file of the deliberate bug that caused the failure. See [SetCaseMutant].
	Mutant string `json:"-"`
	// FailsOn is a patch that must make a regression case fail, relative to the module's root.
	FailsOn string `json:"-"`

	// The remaining fields record how the test binary was built, as in [Binary].
	CodeDir   string `json:"-"` // directory of the code under test
	ModuleDir string `json:"-"` // directory of the user's module
	OwnTests  bool   `json:"-"` // whether the tests come from the student's repository
	Stalls    bool   `json:"-"` // whether the simulator may delay goroutines
	Graded    bool   `json:"-"` // whether "lab grade" built the binary
	Year      int    `json:"-"` // year of the MIT course whose tests are used, or 0
}

// The comments in a case file. Each prefix is followed by a value.
const (
	mutantPrefix = "# mutant "
	patchPrefix  = "# fails on the patch "
	codePrefix   = "# code "
	modulePrefix = "# in the module "
	yearPrefix   = "# with -year "

	ownTestsComment = "# with -own"
	stallsComment   = "# with -stalls"
	gradedComment   = "# from lab grade"
)

// caseFileLimits are the same size limits that the test binary applies.
var caseFileLimits = textfile.Limits{Line: 1 << 20, File: 256 << 20}

// ReadCase reads the header of the case file at path.
func ReadCase(path string) (Case, error) {
	file, err := os.Open(path)
	if err != nil {
		return Case{}, err
	}
	defer file.Close()

	var header Case
	if err := header.parse(textfile.NewScanner(file, caseFileLimits)); err != nil {
		return Case{}, fmt.Errorf("%s: %w", path, err)
	}
	return header, nil
}

// parse reads the leading comments and the first line of JSON.
func (c *Case) parse(lines *textfile.Scanner) error {
	for lines.Scan() {
		line := lines.Bytes()
		if !bytes.HasPrefix(line, []byte("#")) {
			return c.parseJSON(line, lines.Line())
		}
		if err := c.parseComment(string(line)); err != nil {
			return fmt.Errorf("line %d: %w", lines.Line(), err)
		}
	}
	if err := lines.Err(); err != nil {
		return err
	}
	return fmt.Errorf("line %d: no case", lines.Line()+1)
}

// parseComment sets the field that a comment describes. It ignores unknown comments.
func (c *Case) parseComment(line string) error {
	switch {
	case line == ownTestsComment:
		c.OwnTests = true
	case line == stallsComment:
		c.Stalls = true
	case line == gradedComment:
		c.Graded = true
	case strings.HasPrefix(line, mutantPrefix):
		c.Mutant = strings.TrimPrefix(line, mutantPrefix)
	case strings.HasPrefix(line, patchPrefix):
		c.FailsOn = strings.TrimPrefix(line, patchPrefix)
	case strings.HasPrefix(line, codePrefix):
		c.CodeDir = strings.TrimPrefix(line, codePrefix)
	case strings.HasPrefix(line, modulePrefix):
		c.ModuleDir = strings.TrimPrefix(line, modulePrefix)
	case strings.HasPrefix(line, yearPrefix):
		text := strings.TrimPrefix(line, yearPrefix)
		year, err := strconv.Atoi(text)
		if err != nil {
			return fmt.Errorf("%q is no year", text)
		}
		c.Year = year
	}
	return nil
}

// parseJSON decodes and validates the line that names the test.
func (c *Case) parseJSON(line []byte, lineNumber int) error {
	if err := format.CheckJSON("case", line, "version", contract.MethodCaseVersion); err != nil {
		return err
	}
	if err := json.Unmarshal(line, c); err != nil {
		return fmt.Errorf("line %d: not JSON: %w", lineNumber, err)
	}
	if c.Name == "" || c.Package == "" || c.Test == "" {
		return fmt.Errorf(`line %d: the first line must identify the case: `+
			`{"case":"suite/scenario","package":"./dir","test":"TestName",…}`, lineNumber)
	}
	return nil
}

// caseComments returns the comments that record how the binary was built.
func (b Binary) caseComments() []string {
	var comments []string
	if b.CodeDir != "" {
		comments = append(comments, codePrefix+b.CodeDir)
	}
	if b.ModuleDir != "" {
		comments = append(comments, modulePrefix+b.ModuleDir)
	}
	if b.Year != 0 {
		comments = append(comments, yearPrefix+strconv.Itoa(b.Year))
	}
	if b.Graded {
		comments = append(comments, gradedComment)
	}
	if b.OwnTests {
		comments = append(comments, ownTestsComment)
	}
	if b.Stalls {
		comments = append(comments, stallsComment)
	}
	return comments
}

// SetCaseMutant records in the case file at path that reproducing the failure requires applying
// the mutant in patchFile.
func SetCaseMutant(path, patchFile string) error {
	return prependLines(path, mutantPrefix+patchFile)
}

// prependLines inserts lines at the beginning of the file at path.
func prependLines(path string, lines ...string) error {
	if len(lines) == 0 {
		return nil
	}
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	prefix := []byte(strings.Join(lines, "\n") + "\n")
	return os.WriteFile(path, append(prefix, content...), 0o644)
}
