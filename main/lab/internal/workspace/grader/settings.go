package grader

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/testbin"
)

// Settings holds the options that can affect a grade.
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
// file can be resumed or merged only if its header has the same text.
func (s Settings) String() string {
	text := fmt.Sprintf("lab=%s parts=%08x seeds=%d limit=%v memory=%d race=%v",
		s.Lab, s.Scheme.Checksum(), s.Seeds, s.CPULimit, s.MemoryMB, s.Race)
	if s.Year != 0 {
		text += fmt.Sprintf(" year=%d", s.Year)
	}
	if syllabus.Of(s.Lab).Kind == syllabus.Ledger {
		// Earlier releases did not test the proof-of-work lab against dishonest nodes, yet their
		// scheme has the same checksum. This marker keeps their results from being reused.
		text += " liars=true"
	}
	if s.Secret != "" {
		text += fmt.Sprintf(" seed=#%08x", uint32(s.hashSecret("terms")))
	}
	return text
}

// Labs returns the labs that are selected for grading.
func (s Settings) Labs() []string {
	return slices.DeleteFunc(grade.Labs(), func(lab string) bool {
		isOtherLab := s.Lab != "" && lab != s.Lab
		return isOtherLab || !s.Scheme.IsSelected(lab)
	})
}

// limitsMemory reports whether the memory limit is enforced on this machine.
func (s Settings) limitsMemory() bool {
	const megabyte = 1 << 20
	return s.MemoryMB > 0 && !s.Race && testbin.LimitsMemory(s.MemoryMB*megabyte)
}

// firstSeed returns the first of the consecutive seeds that test runs. With a secret, each test
// has its own range, because a failure report reveals one seed and thereby its neighbors.
func (s Settings) firstSeed(lab, test string) int64 {
	const (
		minSecretSeed   = 1_000_000 // above the seeds that students run themselves
		secretSeedRange = 2_000_000_000
	)
	if s.Secret == "" {
		return 1
	}
	return minSecretSeed + int64(s.hashSecret("first seed", lab, test)%secretSeedRange)
}

// hashSecret derives a number from the secret. Different purposes yield unrelated numbers.
func (s Settings) hashSecret(purpose ...string) uint64 {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q", s.Secret, purpose))
	return binary.BigEndian.Uint64(sum[:])
}
