package tour

import (
	"strconv"
	"strings"
)

// drawLogs draws the logs of a Raft cluster in the style of Figures 7 and 8 of the Raft paper.
// Each server has a row, and each entry is a cell that shows the entry's term. Entries that the
// server knows to be committed have a bold border. The name of a leader is green, and the name of
// a crashed server is crossed out.
//
// lines is the output of the command "logs". It starts with a header of log indexes. A "|" follows
// the last committed entry, and "·" is an entry that a snapshot has replaced:
//
//	    1  2  3
//	S1  ·  1| 2   leader, term 2
//	S2  1|        follower, term 1
func drawLogs(lines []string) panel {
	const ( // dimensions in pixels
		topMargin    = 18
		rowHeight    = 24
		nameWidth    = 30
		nameBaseline = 15
		cellSize     = 19
		cellSpacing  = 21
		minWidth     = 78
	)

	var picture canvas
	width := minWidth
	y := topMargin
	for _, line := range lines[1:] {
		server, log := cutServerName(line)
		nameClass := normalText
		if strings.Contains(line, "leader") {
			nameClass = greenText
		} else if strings.Contains(line, "down") {
			nameClass = crossedOutText
		}
		picture.drawText(0, y+nameBaseline, nameClass, server)

		terms, numCommitted := parseLog(log)
		for i, term := range terms {
			picture.drawBox(box{
				x: nameWidth + i*cellSpacing, y: y, width: cellSize, height: cellSize,
				label: term, hasBoldBorder: i < numCommitted,
			})
		}
		width = max(width, nameWidth+len(terms)*cellSpacing)
		y += rowHeight
	}
	return panel{width: width, height: y, shapes: picture.String()}
}

// parseLog parses the fixed-width columns of one server's log. It returns the term of each entry,
// and the number of entries before the commit marker "|". It stops at the first column that holds
// anything other than a number or "·".
func parseLog(log string) (terms []string, numCommitted int) {
	const columnWidth = 3
	rest := []rune(log)
	for len(rest) >= columnWidth {
		term := strings.TrimSpace(string(rest[:columnWidth]))
		if _, err := strconv.Atoi(term); err != nil && term != "·" {
			break
		}
		terms = append(terms, term)

		rest = rest[columnWidth:]
		if len(rest) > 0 && rest[0] == '|' {
			numCommitted = len(terms)
		}
	}
	return terms, numCommitted
}
