package wording

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
)

// ParseFault is the inverse of [fault.Fault.String], the only form in which a trace has its
// faults. It reports false if notation is any other text, or has an unknown kind.
func ParseFault(notation string) (fault.Fault, bool) {
	start, duration, effect := splitTimes(notation)
	// The arguments of a distribution, as in "delay=uniform(0s, 5ms)", must stay in one word.
	words := strings.Fields(strings.ReplaceAll(effect, ", ", ","))
	if len(words) == 0 || faultKinds[words[0]] == nil {
		return fault.Fault{}, false
	}

	f := fault.Fault{At: start, For: duration, Kind: words[0]}
	if f.Kind == fault.KindLink {
		f.Link = &labrpc.Conditions{}
	}
	var targets []string
	for _, word := range words[1:] {
		isSetting := parseSetting(&f, word)
		if !isSetting {
			targets = append(targets, word)
		}
	}
	// Tests of real processes have a notation of their own, as in "cut a ↔ the others".
	if slices.Contains(targets, "↔") || slices.Contains(targets, "←") {
		return fault.Fault{}, false
	}
	parseTargets(&f, targets)

	// Malformed values were read as zero, so this comparison detects them too.
	_, _, parsedEffect := splitTimes(f.String())
	return f, parsedEffect == effect
}

// splitTimes splits a text such as "2.000000s for 1s isolate a". Either time may be missing.
func splitTimes(notation string) (start, duration time.Duration, effect string) {
	start, effect = cutDuration(notation, "")
	duration, effect = cutDuration(effect, "for ")
	return start, duration, effect
}

// cutDuration removes prefix and a duration from the start of text, if text begins with both.
func cutDuration(text, prefix string) (d time.Duration, rest string) {
	rest, hasPrefix := strings.CutPrefix(text, prefix)
	word, rest, _ := strings.Cut(rest, " ")
	d, err := time.ParseDuration(word)
	if !hasPrefix || err != nil {
		return 0, text
	}
	return d, rest
}

// parseSetting stores a word such as "pace=1.5" or "torn" in f. It reports false for other words.
func parseSetting(f *fault.Fault, word string) bool {
	name, value, _ := strings.Cut(word, "=")
	if value != "" {
		name += "=" // A machine may have the name of a setting, such as "n".
	}
	switch name {
	case string(disk.Keep), string(disk.Lose), string(disk.Torn), string(disk.Zeros):
		f.Mode = disk.CrashMode(name)
	case "pace=":
		f.Pace, _ = strconv.ParseFloat(value, 64)
	case "n=":
		f.N, _ = strconv.Atoi(value)
	case "latency=":
		f.Latency, _ = labrpc.ParseDist(value)
	case "rate=":
		f.Rate, _ = strconv.Atoi(strings.TrimSuffix(value, "B/s"))
	case "method=":
		f.Method = value
	case "site=":
		f.Site = value
	case "longest=":
		f.Longest, _ = time.ParseDuration(value)
	case "peers=":
		f.To = strings.Split(value, ",")
	default:
		return f.Link != nil && parseCondition(f.Link, name, value)
	}
	return true
}

// parseCondition is the part of [parseSetting] that reads the conditions of a link.
func parseCondition(c *labrpc.Conditions, name, value string) bool {
	switch name {
	case "dropRequest=":
		c.DropRequest, _ = strconv.ParseFloat(value, 64)
	case "dropReply=":
		c.DropReply, _ = strconv.ParseFloat(value, 64)
	case "duplicate=":
		c.Duplicate, _ = strconv.ParseFloat(value, 64)
	case "reorder=":
		c.Reorder, _ = strconv.ParseFloat(value, 64)
	case "reorderBy=":
		c.ReorderBy, _ = labrpc.ParseDist(value)
	case "delay=":
		c.Delay, _ = labrpc.ParseDist(value)
	case "bandwidth=":
		c.Bandwidth, _ = strconv.Atoi(strings.TrimSuffix(value, "B/s"))
	case "queue=":
		c.Queue, _ = strconv.Atoi(value)
	case "cut":
		c.Cut = true
	case "hold":
		c.Hold = true
	default:
		return false
	}
	return true
}

// parseTargets stores the machines that words name in f, whose kind must be set.
func parseTargets(f *fault.Fault, words []string) {
	text := strings.Join(words, " ")
	switch {
	case len(words) == 0:
	case slices.Contains(words, "→"):
		link, reached, isMisrouted := strings.Cut(text, " reaches ")
		from, to, _ := strings.Cut(link, " → ")
		f.From = strings.Split(from, ",")
		f.To = strings.Split(to, ",")
		if isMisrouted {
			f.Nodes = []string{reached}
		}
	case f.Kind == fault.KindPartition:
		for group := range strings.SplitSeq(text, "|") {
			f.Groups = append(f.Groups, strings.Fields(group))
		}
	case f.Kind == fault.KindWrongDisk:
		nodes, owner, _ := strings.Cut(text, " from ")
		f.Nodes = strings.Fields(nodes)
		f.From = []string{owner}
	default:
		f.Nodes = words
	}
}
