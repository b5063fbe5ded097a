package testbin

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"strconv"

	"6.824/labgob/format"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/textfile"
)

// Case identifies a shrunk failure, by the first line of its file that is no comment.
type Case struct {
	Case string `json:"case"` // suite/scenario
	// directory of the suite's tests, relative to the module's root
	Package     string `json:"package"`
	Test        string `json:"test"` // full name of the test
	Mutant      string `json:"-"`    // patch file of the mutant that failed; see [MarkCase]
	Code        string `json:"-"`    // see [Binary].Code
	Own, Stalls bool   `json:"-"`    // see [Binary]
	Module      string `json:"-"`
	Graded      bool   `json:"-"`
	Year        int    `json:"-"`
}

// These begin the comments that name a case's mutant, the code that it is of, and its flags.
const (
	mutantMark = "# mutant "
	codeMark   = "# code "
	ownMark    = "# with -own"
	stallsMark = "# with -stalls"
	moduleMark = "# in the module "
	yearMark   = "# with -year "
	gradedMark = "# from lab grade"
)

// MarkCase notes in a case's file that the failure is a mutant's, given by its patch file.
func MarkCase(path, mutant string) error { return mark(path, mutantMark+mutant) }

func mark(path, line string) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	return os.WriteFile(path, append([]byte(line+"\n"), text...), 0o644)
}

// ReadCase reads the beginning of a case's file. The kit reads the rest.
func ReadCase(path string) (Case, error) {
	f, err := os.Open(path)
	if err != nil {
		return Case{}, err
	}
	defer f.Close()
	lines := textfile.NewScanner(f, textfile.Limits{Line: 1 << 20, File: 256 << 20}) // the kit's
	mutant := ""
	code := ""
	module := ""
	var own, stalls, graded bool
	year := 0
	for lines.Scan() {
		n := lines.Line()
		line := lines.Bytes()
		if name, ok := bytes.CutPrefix(line, []byte(mutantMark)); ok {
			mutant = string(name)
		}
		if dir, ok := bytes.CutPrefix(line, []byte(codeMark)); ok {
			code = string(dir)
		}
		if dir, ok := bytes.CutPrefix(line, []byte(moduleMark)); ok {
			module = string(dir)
		}
		if digits, ok := bytes.CutPrefix(line, []byte(yearMark)); ok {
			if year, err = strconv.Atoi(string(digits)); err != nil {
				return Case{}, fmt.Errorf("%s: line %d: %q is no year", path, n, digits)
			}
		}
		graded = graded || string(line) == gradedMark
		own = own || string(line) == ownMark
		stalls = stalls || string(line) == stallsMark
		if line[0] == '#' {
			continue
		}
		var c Case
		err = format.CheckJSON("case", line, "version", contract.VariedCaseVersion)
		if err != nil {
			return c, fmt.Errorf("%s: %w", path, err)
		}
		switch err := json.Unmarshal(line, &c); {
		case err != nil:
			return c, fmt.Errorf("%s: line %d: not JSON: %w", path, n, err)
		case c.Case == "" || c.Package == "" || c.Test == "":
			return c, fmt.Errorf(`%s: line %d: the first line must identify the case: `+
				`{"case":"suite/scenario","package":"./dir","test":"TestName",…}`, path, n)
		}
		c.Mutant = mutant
		c.Code = code
		c.Own = own
		c.Stalls = stalls
		c.Graded = graded
		c.Year = year
		c.Module = module
		return c, nil
	}
	if err := lines.Err(); err != nil {
		return Case{}, fmt.Errorf("%s: %w", path, err)
	}
	return Case{}, fmt.Errorf("%s: line %d: no case", path, lines.Line()+1)
}
