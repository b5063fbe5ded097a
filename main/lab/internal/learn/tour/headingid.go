package tour

import (
	"regexp"
	"strconv"
	"strings"
)

var nonAlphanumeric = regexp.MustCompile(`[^a-z0-9]+`)

// headingID derives an HTML id from the text of a heading: "Who leads?" becomes "who-leads".
func headingID(heading string) string {
	return strings.Trim(nonAlphanumeric.ReplaceAllString(strings.ToLower(heading), "-"), "-")
}

// uniqueID returns the HTML id for the next heading of the page. Repeated headings get the suffixes
// "-2", "-3" and so on.
func (p *page) uniqueID(heading string) string {
	id := headingID(heading)
	p.idCounts[id]++
	if count := p.idCounts[id]; count > 1 {
		return id + "-" + strconv.Itoa(count)
	}
	return id
}
