package report

import (
	"fmt"
	"path"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/traceback"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
)

// compactFields returns the fields of a failure's report in the compact form that [Brief] prints:
// translated, wrapped, and with shortened stack traces.
//
// A wrapped line remains a single [contract.Line], so that truncating a field later never cuts a
// sentence in half.
func compactFields(out screen.Screen, f *runner.Failure) []contract.Field {
	var compact []contract.Field
	for _, field := range reportFields(out, f) {
		switch field.Label {
		case contract.StoryField, contract.EventsField:
			field.Lines = wrapTimeline(out, field.Lines)
		case contract.LaterField:
			// This field quotes the source code for the run's second failure (Report.Then). Keep
			// only its first line.
			field.Lines = firstQuotedLine(out, f.Report().Then)
		case contract.AgainField, contract.WholeField, contract.TraceField, contract.PageField,
			logField, contract.FaultsField:
			// The user copies commands and paths, so they must not be wrapped.
			field.Lines = []contract.Line{verbatimLine(field.Text(out.Words))}
		default:
			field.Lines = compactText(field.Text(out.Words), f.Report().Code)
		}
		compact = append(compact, field)
	}
	return compact
}

// wrapTimeline translates and wraps the lines of a field that lists the run's events.
func wrapTimeline(out screen.Screen, lines []contract.Line) []contract.Line {
	var wrapped []contract.Line
	for _, line := range lines {
		text := line.In(out.Words)
		for row := range strings.SplitSeq(text, "\n") {
			line.Message = contract.Verbatim(wrapTimelineRow(row))
			wrapped = append(wrapped, line)
		}
	}
	return wrapped
}

// wrapTimelineRow wraps one row of a timeline, and indents the continuation rows past the
// timestamp column.
func wrapTimelineRow(row string) string {
	const indentWidth = 16

	first, rest, isLong := strings.Cut(wrapLine(row, textWidth), "\n")
	if !isLong {
		return row
	}
	rest = wrapLine(strings.ReplaceAll(rest, "\n", " "), textWidth-indentWidth)
	newline := "\n" + strings.Repeat(" ", indentWidth)
	return first + newline + strings.ReplaceAll(rest, "\n", newline)
}

// firstQuotedLine formats the first source line that a failure quotes. It returns nil if failure
// is nil or quotes nothing.
func firstQuotedLine(out screen.Screen, failure *contract.Failure) []contract.Line {
	if failure == nil {
		return nil
	}
	for _, quote := range failure.Code {
		if len(quote.Lines) == 0 {
			continue
		}
		quote.Lines = quote.Lines[:1]
		excerpt := contract.Failure{Code: []contract.Quote{quote}}
		return []contract.Line{verbatimLine(excerpt.CodeIn(out.Words))}
	}
	return nil
}

// compactText shortens the stack traces in text, drops blank lines, and wraps the other lines.
// quotes holds the report's source excerpts; see [compactStackTraces].
func compactText(text string, quotes []contract.Quote) []contract.Line {
	var lines []contract.Line
	for _, line := range compactStackTraces(text, quotes) {
		if strings.TrimSpace(line) != "" {
			lines = append(lines, verbatimLine(wrapLine(line, textWidth)))
		}
	}
	return lines
}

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

func verbatimLine(text string) contract.Line {
	return contract.Line{Message: contract.Verbatim(text)}
}
