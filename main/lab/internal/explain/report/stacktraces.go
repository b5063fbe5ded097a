package report

import (
	"fmt"
	"path"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/traceback"
	"6.824/main/lab/internal/run/runner"
)

// compactStackTraces splits text into lines, and replaces the two lines of each Go stack frame
// with one line, such as "raft.go:42  raft.(*Raft).Start". It drops the frames outside the code
// under test, and the frames whose source line already appears in quotes, the report's source
// excerpts.
func compactStackTraces(text string, quotes []contract.Quote) []string {
	isQuoted := map[string]bool{} // keyed by "file:line"
	for _, quote := range quotes {
		for _, line := range quote.Lines {
			// An InText quote is not printed separately, so its frames must stay.
			isQuoted[fmt.Sprint(line.File, ":", line.Line)] = !quote.InText
		}
	}

	var compact []string
	lines := strings.Split(text, "\n")
	for i := 0; i < len(lines); i++ {
		next := lines[min(i+1, len(lines)-1)]
		frame, isFrame := traceback.Parse(lines[i], next)
		if !isFrame {
			compact = append(compact, lines[i])
			continue
		}

		i++ // Skip the frame's second line.
		if runner.IsUnderTest(frame) && !isQuoted[path.Base(frame.Place)] {
			compact = append(compact, formatFrame(frame))
		}
	}
	return compact
}

// formatFrame formats a stack frame as one line, without directories.
func formatFrame(frame traceback.Frame) string {
	// lab builds its copy of the user's code as module "your.code". Stack traces escape the dot.
	const rootPackagePrefix = "your%2ecode."

	function := path.Base(strings.TrimPrefix(frame.Function, rootPackagePrefix))
	if frame.Creates {
		function = "created by " + function
	}
	return fmt.Sprintf("  %s  %s", path.Base(frame.Place), function)
}
