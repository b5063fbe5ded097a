package report

import (
	"slices"

	"6.824/labrpc/labtest/contract"
)

// minTimelineLines is the minimum useful length of a truncated timeline.
const minTimelineLines = 6

// truncateFields truncates each field of a report to the number of lines that limits gives for its
// label. A field without an entry in limits becomes empty.
func truncateFields(fields []contract.Field, limits map[contract.Label]int) []contract.Field {
	var truncated []contract.Field
	for _, field := range fields {
		field.Lines = truncateLines(field, limits[field.Label])
		truncated = append(truncated, field)
	}
	return truncated
}

// truncateLines returns about limit lines of a field. It keeps the end of a timeline (a field that
// lists the run's events), and the beginning of any other field.
func truncateLines(field contract.Field, limit int) []contract.Line {
	if limit >= len(field.Lines) {
		return field.Lines
	}
	if limit == 0 {
		return nil
	}

	if field.Label == contract.StoryField || field.Label == contract.EventsField {
		if limit < minTimelineLines {
			return nil
		}
		return truncateTimeline(field.Lines, limit)
	}

	if limit == len(field.Lines)-1 {
		return field.Lines // An ellipsis in place of the last line would save nothing.
	}
	if field.Label == contract.StallField {
		return nil // The list of stalled goroutines is shown in full or not at all.
	}
	ellipsis := contract.Line{Message: contract.Verbatim("…")}
	return append(slices.Clone(field.Lines[:limit]), ellipsis)
}

// truncateTimeline shortens a timeline to at most limit lines, where limit > 1. It keeps the last
// lines. If there is room, it also keeps all earlier "blamed" lines, which describe the suspected
// cause of the failure:
//
//	…
//	blamed lines
//	…
//	last lines
func truncateTimeline(lines []contract.Line, limit int) []contract.Line {
	// Begin with the longest possible tail, and shorten it until the blamed lines fit.
	earliestStart := len(lines) - limit + 1 // one line is reserved for the ellipsis
	for start := earliestStart; start < len(lines); start++ {
		head := blamedLines(lines[:start])
		if len(head) > 0 {
			head = slices.Insert(head, 0, timelineEllipsis)
		}
		tail := lines[start:]
		if len(head)+1+len(tail) <= limit {
			return joinWithEllipsis(head, tail)
		}
	}
	return joinWithEllipsis(nil, lines[earliestStart:])
}

// timelineEllipsis stands for the lines that were left out of a timeline.
var timelineEllipsis = contract.Line{Message: contract.Verbatim("   …")}

// blamedLines returns the lines that describe the suspected cause of the failure.
func blamedLines(lines []contract.Line) []contract.Line {
	var blamed []contract.Line
	for _, line := range lines {
		if line.Blamed {
			blamed = append(blamed, line)
		}
	}
	return blamed
}

// joinWithEllipsis joins two sections of a timeline. If tail begins with a line such as "(3 lines
// left out)", the ellipsis replaces that line.
func joinWithEllipsis(head, tail []contract.Line) []contract.Line {
	if tail[0].Gap {
		tail = tail[1:]
	}
	return slices.Concat(head, []contract.Line{timelineEllipsis}, tail)
}
