package grade

import (
	"fmt"

	"6.824/labrpc/labtest/syllabus"
)

// CheckPowParts returns an error if the stored reports of the proof-of-work lab, pow, disagree
// with scheme on the maximum points of a part. Comparing checksums does not detect this, because
// [Scheme.Checksum] is deliberately the same for that lab's current parts and for those of earlier
// releases.
func (c *ClassResults) CheckPowParts(scheme Scheme) error {
	maxPoints := map[string]float64{}
	for _, part := range scheme["pow"] {
		maxPoints[part.Name] = roundPoints(part.Points)
	}
	if consistent := c.mergePowPoints(maxPoints); !consistent {
		return fmt.Errorf("%s has other results (grades of pow by other parts); remove it or "+
			"choose another name", c.Path)
	}
	return nil
}

// mergePowPoints adds the maximum points of each part in the proof-of-work reports to maxPoints,
// which is keyed by part name. It returns false if a part is already recorded with a different
// value.
func (c *ClassResults) mergePowPoints(maxPoints map[string]float64) (consistent bool) {
	for _, report := range c.Reports {
		if syllabus.Of(report.Lab).Kind != syllabus.Ledger {
			continue
		}
		for _, part := range report.Parts {
			if part.MaxPoints == 0 { // All tests of the part were skipped.
				continue
			}
			if recorded, ok := maxPoints[part.Part]; ok && recorded != part.MaxPoints {
				return false
			}
			maxPoints[part.Part] = part.MaxPoints
		}
	}
	return true
}
