package grade

import "fmt"

// CheckPowParts returns an error if the class has reports of the proof-of-work lab whose parts are
// worth different points than in scheme. Comparing checksums does not detect this, because
// [Scheme.Checksum] treats the current and the legacy parts of that lab as equal.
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

// mergePowPoints records in maxPoints, by part name, what each part is worth in the class's
// proof-of-work reports. It returns false if a part is already recorded with a different value.
func (c *ClassResults) mergePowPoints(maxPoints map[string]float64) (consistent bool) {
	for _, report := range c.Reports {
		if report.Lab != "pow" {
			continue
		}
		for _, part := range report.Parts {
			if part.MaxPoints == 0 { // None of the part's tests counted.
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
