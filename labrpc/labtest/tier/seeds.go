package tier

import (
	"fmt"
	"strconv"
	"strings"

	"6.824/labrpc/labtest/textfile"
)

// SeedsFile is the path, relative to a package's directory, of the file that lists regression
// seeds: random seeds that are known to expose a bug. A plain "go test" runs these seeds, unless
// it skips their whole test as too slow. The command "lab mutants -save" writes the file.
const SeedsFile = "testdata/seeds.txt"

// A Seed is one line of [SeedsFile]: a test, a seed and an optional reason, as in
//
//	TestBackup2B 17 commits-old-terms
type Seed struct {
	Test string // full name of the test
	Seed int64
	// Twice requests two runs of the seed, for a bug that shows only as a difference between the
	// runs. In the file, such a seed is followed by an asterisk: "17*".
	Twice bool
	// The field Why holds the reason for keeping the seed, as free text. It is usually the name of
	// the mutant (a deliberately planted bug) that the seed exposes.
	Why string
}

// String formats s as a line of [SeedsFile], without a newline.
func (s Seed) String() string {
	star := ""
	if s.Twice {
		star = "*"
	}
	return fmt.Sprintf("%s %d%s %s", s.Test, s.Seed, star, s.Why)
}

// ReadSeeds parses the [SeedsFile] at path. It skips blank lines and lines that begin with #.
func ReadSeeds(path string) ([]Seed, error) {
	text, err := textfile.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var seeds []Seed
	for i, line := range strings.Split(string(text), "\n") {
		fields := strings.Fields(line)
		if len(fields) == 0 || strings.HasPrefix(fields[0], "#") {
			continue
		}
		seed, ok := parseSeed(fields)
		if !ok {
			return nil, fmt.Errorf("%s:%d: %q: want a test's name, and then a seed of 1 or more",
				path, i+1, line)
		}
		seeds = append(seeds, seed)
	}
	return seeds, nil
}

// parseSeed parses the fields of one line, and reports whether they are valid.
func parseSeed(fields []string) (Seed, bool) {
	if len(fields) < 2 {
		return Seed{}, false
	}
	digits, twice := strings.CutSuffix(fields[1], "*")
	seed, err := strconv.ParseInt(digits, 10, 64)
	if err != nil || seed < 1 {
		return Seed{}, false
	}
	reason := strings.Join(fields[2:], " ")
	return Seed{Test: fields[0], Seed: seed, Twice: twice, Why: reason}, true
}
