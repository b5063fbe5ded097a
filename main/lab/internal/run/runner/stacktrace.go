package runner

import (
	"strings"

	"6.824/labrpc/labtest/traceback"
)

// linesPerFrame is the size of a frame in a stack trace: the function, and then its file and line.
const linesPerFrame = 2

// parseFrame parses the frame with which lines begin, and reports whether there is one.
func parseFrame(lines []string) (traceback.Frame, bool) {
	if len(lines) < linesPerFrame {
		return traceback.Frame{}, false
	}
	return traceback.Parse(lines[0], lines[1])
}

// IsUnderTest reports whether frame belongs to the code under test, as opposed to a dependency or
// the test harness.
func IsUnderTest(frame traceback.Frame) bool { return frame.Owner() > traceback.Suite }

// crashLocation returns the file, line and function of the first frame in output that belongs to
// the code under test. It returns "" if there is none.
func crashLocation(output string) string {
	lines := strings.Split(output, "\n")
	for i := range lines {
		if frame, ok := parseFrame(lines[i:]); ok && IsUnderTest(frame) {
			return frame.Place + " " + frame.Name()
		}
	}
	return ""
}

// raceLocation returns the location of one of the two accesses in a race report. It picks the
// lexically greater location, so that the result does not depend on which access happened first.
func raceLocation(report string) string {
	later, earlier, _ := strings.Cut(report, "\nPrevious ")
	return max(crashLocation(later), crashLocation(earlier))
}
