package grader

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/testbin"
)

// Settings holds the settings that can affect a grade.
type Settings struct {
	Scheme grade.Scheme
	Lab    string // lab to grade, or "" for every lab in a submission
	// Year is the year of the course whose tests count; for 0, see [Grader.UseLatestYear].
	Year     int
	Seeds    int           // seeds per test, or 0 for the number in the scheme
	Secret   string        // secret from which seeds are derived, or "" to start at seed 1
	CPULimit time.Duration // CPU time per test
	MemoryMB int64         // memory per process, in MB
	Race     bool          // whether to use the race detector
}

// String encodes the settings for the header of a result file, without revealing the secret. A
// file can be resumed or merged only if this text is equal.
func (t Settings) String() string {
	text := fmt.Sprintf("lab=%s parts=%08x seeds=%d limit=%v memory=%d race=%v",
		t.Lab, t.Scheme.Checksum(), t.Seeds, t.CPULimit, t.MemoryMB, t.Race)
	if t.Year != 0 {
		text += fmt.Sprintf(" year=%d", t.Year)
	}
	if t.Lab == "pow" {
		// Earlier releases did not test against dishonest nodes, but have the same checksum.
		text += " liars=true"
	}
	if t.Secret != "" {
		text += fmt.Sprintf(" seed=#%08x", uint32(t.hashSecret("terms")))
	}
	return text
}

// Labs returns the labs that are selected for grading.
func (t Settings) Labs() []string {
	return slices.DeleteFunc(grade.Labs(), func(lab string) bool {
		isOtherLab := t.Lab != "" && lab != t.Lab
		return isOtherLab || !t.Scheme.IsSelected(lab)
	})
}

// limitsMemory reports whether the memory limit is enforced on this machine.
func (t Settings) limitsMemory() bool {
	const megabyte = 1 << 20
	return t.MemoryMB > 0 && !t.Race && testbin.LimitsMemory(t.MemoryMB*megabyte)
}

// firstSeed returns the first of the consecutive seeds that test runs. With a secret, each test
// has its own range, because a failure report reveals one seed and thereby its neighbors.
func (t Settings) firstSeed(lab, test string) int64 {
	const (
		minSecretSeed   = 1_000_000 // Students' own runs never get this far.
		secretSeedRange = 2_000_000_000
	)
	if t.Secret == "" {
		return 1
	}
	return minSecretSeed + int64(t.hashSecret("first seed", lab, test)%secretSeedRange)
}

// hashSecret derives a number from the secret. Different purposes yield unrelated numbers.
func (t Settings) hashSecret(purpose ...string) uint64 {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q", t.Secret, purpose))
	return binary.BigEndian.Uint64(sum[:])
}
