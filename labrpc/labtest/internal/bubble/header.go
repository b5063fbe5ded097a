package bubble

import (
	"strconv"
	"strings"
)

// RunLabel is the name of the profiler label whose value is the [Bubble.Label] of a run.
const RunLabel = "lab"

// FirstLabel returns the first [Bubble.Label] in the goroutine headers of a process's output, or
// "" if there is none. After a crash, that is the label of the run that has crashed.
func FirstLabel(output string) string {
	for line := range strings.Lines(output) {
		g, ok := parseGoroutine(line)
		if ok && g.labels[RunLabel] != "" {
			return g.labels[RunLabel]
		}
	}
	return ""
}

// parseGoroutine parses one entry of a dump, which consists of a stack below a header such as:
//
//	goroutine 7 [sleep (durable), synctest bubble 1] {actor: a, lab: "seed 1"}:
//
// It returns false if the header has another form. The function avoids regular expressions, which
// would be a hundred times slower, because the watchdog repeatedly parses thousands of entries.
func parseGoroutine(entry string) (goroutine, bool) {
	header, stack, _ := strings.Cut(entry, "\n")
	header, isHeader := strings.CutPrefix(header, "goroutine ")
	id, afterID, _ := strings.Cut(header, " ")
	_, afterBracket, _ := strings.Cut(afterID, "[")
	status, labelList, hasKnownForm := splitStatus(afterBracket)
	labels, hasValidLabels := parseLabels(labelList)
	if !isHeader || !hasKnownForm || !hasValidLabels {
		return goroutine{}, false
	}

	// With GODEBUG=tracebackancestors, the stacks of the goroutine's ancestors follow its own.
	stack, _, _ = strings.Cut(stack, "\n[originating from goroutine ")
	g := goroutine{id: id, stack: stack, text: entry, labels: labels}
	state, attributes, _ := strings.Cut(status, ", ")
	g.state, g.isDurablyBlocked = strings.CutSuffix(state, " (durable)")
	for attribute := range strings.SplitSeq(attributes, ", ") {
		if strings.HasPrefix(attribute, "synctest bubble ") {
			g.bubble = attribute
		}
	}
	return g, true
}

// splitStatus splits what follows the "[" of a header into the goroutine's status and the list of
// its labels, without their brackets and braces.
func splitStatus(text string) (status, labels string, ok bool) {
	status, labels, hasLabels := strings.Cut(text, "{")
	if !hasLabels {
		status, ok = strings.CutSuffix(status, "]:")
		return status, "", ok
	}

	status, isClosed := strings.CutSuffix(status, "] ")
	labels, ok = strings.CutSuffix(labels, "}:")
	return status, labels, isClosed && ok
}

// parseLabels parses a list such as `actor: a, lab: "seed 1"`.
func parseLabels(list string) (labels map[string]string, ok bool) {
	labels = map[string]string{}
	for list != "" {
		name, rest := cutWord(list)
		rest, hasColon := strings.CutPrefix(rest, ": ")
		value, rest := cutWord(rest)
		rest, hasComma := strings.CutPrefix(rest, ", ")
		if !hasColon || (!hasComma && rest != "") {
			return nil, false
		}
		labels[name] = value
		list = rest
	}
	return labels, true
}

// cutWord removes the name or value of a label from the start of text. The word is either quoted,
// or free of spaces, colons and commas. It may be empty.
func cutWord(text string) (word, rest string) {
	quoted, err := strconv.QuotedPrefix(text)
	if err == nil {
		word, _ = strconv.Unquote(quoted) // QuotedPrefix has validated it.
		return word, text[len(quoted):]
	}
	end := strings.IndexAny(text, " :,")
	if end < 0 {
		return text, ""
	}
	return text[:end], text[end:]
}
