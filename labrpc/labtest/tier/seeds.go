package tier

import (
	"fmt"
	"strconv"
	"strings"

	"6.824/labrpc/labtest/textfile"
)

// SeedsFile is the file with the seeds that known bugs need, relative to the folder of a package's
// tests. They belong to the quick tier, unless their whole scenario is in the long one.
// `lab mutants -save` writes the file.
const SeedsFile = "testdata/seeds.txt"

// A Seed is a line of [SeedsFile].
type Seed struct {
	Test string // the full name of the test that runs the scenario
	Seed int64
	// Twice runs the seed twice, for a bug that shows only when the two histories are compared. The
	// file has a star behind such a seed.
	Twice bool
	Why   string // the name of the mutant that needs it, or any other text
}

// String returns the line, without its end.
func (s Seed) String() string {
	star := ""
	if s.Twice {
		star = "*"
	}
	return fmt.Sprintf("%s %d%s %s", s.Test, s.Seed, star, s.Why)
}

// ReadSeeds reads a [SeedsFile]. It skips blank lines, and comments, which begin with #.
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
		s := Seed{Test: fields[0]}
		if len(fields) > 1 {
			var number string
			number, s.Twice = strings.CutSuffix(fields[1], "*")
			s.Seed, err = strconv.ParseInt(number, 10, 64)
			s.Why = strings.Join(fields[2:], " ")
		}
		if err != nil || s.Seed < 1 {
			return nil, fmt.Errorf("%s:%d: %q: want a test's name, and then a seed of 1 or more",
				path, i+1, line)
		}
		seeds = append(seeds, s)
	}
	return seeds, nil
}
