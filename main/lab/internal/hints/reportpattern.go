package hints

import (
	"fmt"
	"regexp"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// A ReportPattern matches the failure reports that are typical of a mistake. A report matches if it
// meets all conditions that are not empty. In a [File], " & " joins the conditions:
//
//	Typical: check no panic & value index out of range
//	Typical: key %s has heard of no leader for
//
// Use a check as the sole condition only if no other mistake is likely to fail that check.
type ReportPattern struct {
	Check  string   // the name of the check that has failed
	Key    string   // a prefix of the English format of one of the report's messages
	Node   string   // the name of a node that is an argument of one of the messages
	Values []string // substrings of arguments that are not translated, such as Go's errors

	// legacy, if not nil, replaces the conditions above. It comes from a field "Report", which the
	// files of earlier releases have, and is matched against the English text "CHECK: WHAT".
	legacy *regexp.Regexp
}

// parseReportPatterns returns the patterns in the record of a mistake.
func parseReportPatterns(r record) ([]ReportPattern, error) {
	var patterns []ReportPattern
	for _, value := range r["Typical"] {
		p, err := parseReportPattern(value)
		if err != nil {
			return nil, err
		}
		patterns = append(patterns, p)
	}
	for _, value := range r["Report"] {
		legacy, err := regexp.Compile(value)
		if err != nil {
			return nil, err
		}
		patterns = append(patterns, ReportPattern{legacy: legacy})
	}
	return patterns, nil
}

// parseReportPattern parses the value of a field "Typical".
func parseReportPattern(value string) (ReportPattern, error) {
	errSyntax := fmt.Errorf("%q: want at most one check, key and node, and values", value)
	var p ReportPattern
	for condition := range strings.SplitSeq(value, " & ") {
		keyword, operand, _ := strings.Cut(condition, " ")
		if operand == "" {
			return ReportPattern{}, errSyntax
		}
		switch {
		case keyword == "check" && p.Check == "":
			p.Check = operand
		case keyword == "key" && p.Key == "":
			p.Key = operand
		case keyword == "node" && p.Node == "":
			p.Node = operand
		case keyword == "value":
			p.Values = append(p.Values, operand)
		default:
			return ReportPattern{}, errSyntax
		}
	}
	return p, nil
}

// match returns an excerpt of a failure's report that shows the user why the pattern matches, or
// the zero message if it does not match. The excerpt is for the most specific condition.
func (p ReportPattern) match(f Failure) contract.Message {
	if p.legacy != nil {
		return contract.Verbatim(p.legacy.FindString(f.Check + ": " + f.What.String()))
	}
	if p.Check != "" && p.Check != f.Check {
		return contract.Message{}
	}
	isNode := func(m contract.Message) bool { return m.Text == p.Node }
	if p.Node != "" && findMessage(f.What, isNode).IsZero() {
		return contract.Message{}
	}
	for _, value := range p.Values {
		hasValue := func(m contract.Message) bool { return strings.Contains(m.Text, value) }
		if findMessage(f.What, hasValue).IsZero() {
			return contract.Message{}
		}
	}

	switch {
	case p.Key != "":
		hasKey := func(m contract.Message) bool { return strings.HasPrefix(m.Key, p.Key) }
		return findMessage(f.What, hasKey)
	case len(p.Values) > 0:
		return contract.Verbatim(p.Values[len(p.Values)-1])
	case p.Check != "":
		return contract.Term(p.Check)
	}
	return contract.Term(p.Node)
}

// findMessage searches a message and its nested arguments, depth first. It returns the first
// message that matches, or the zero message.
func findMessage(m contract.Message, matches func(contract.Message) bool) contract.Message {
	if matches(m) {
		return m
	}
	for _, arg := range m.Args {
		if found := findMessage(arg, matches); !found.IsZero() {
			return found
		}
	}
	return contract.Message{}
}
