package mutants

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/tier"
)

// seedsHeader is the comment at the top of a [tier.SeedsFile]. That file lists the extra seeds
// that "go test" must run in order to detect all mutants.
const seedsHeader = `# Seeds that mutants need: in the quick tier, or the long one for a bulky test.
# Each line has a test, a seed and the mutant. lab mutants -save writes this file.
`

// readSeeds reads the seeds file at path. A file that does not exist has no seeds.
func readSeeds(path string) ([]tier.Seed, error) {
	seeds, err := tier.ReadSeeds(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return seeds, err
}

// SaveSeeds adds seeds to the file at path, and keeps it sorted. The field [tier.Seed.Why] holds
// the name of the mutant that a seed detects. A new seed replaces any earlier seed for the same
// mutant.
func SaveSeeds(path string, seeds []tier.Seed) error {
	kept, err := readSeeds(path)
	if err != nil {
		return err
	}
	for _, seed := range seeds {
		kept = slices.DeleteFunc(kept, func(old tier.Seed) bool { return old.Why == seed.Why })
	}

	var lines []string
	for _, seed := range slices.Concat(kept, seeds) {
		lines = append(lines, seed.String()+"\n")
	}
	slices.Sort(lines)

	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, []byte(seedsHeader+strings.Join(lines, "")), 0o644)
}
