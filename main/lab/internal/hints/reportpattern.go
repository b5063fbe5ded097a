package hints

import (
	"fmt"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// A ReportPattern matches the failure reports that are typical of a mistake. A report matches if
// it meets the conditions in all non-empty fields. In a [File], each condition is a keyword
// (check, key, node or value) and an operand, and conditions are separated by " & ":
//
//	Typical: check no panic & value index out of range
//	Typical: key %s has heard of no leader for
//
// Use a check as the sole condition only if no other mistake is likely to fail that check.
type ReportPattern struct {
	Check  string   // the name of the failed check
	Key    string   // a prefix of the English format string of a message in the report
	Node   string   // the name of a node that is an argument of one of the messages
	Values []string // substrings of untranslated arguments, such as Go's error texts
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
	return patterns, nil
}

// parseReportPattern parses the value of a "Typical" field.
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
// the zero message if it does not match. The excerpt comes from the first condition that is set,
// in the order Key, Values, Check, Node.
func (p ReportPattern) match(f Failure) contract.Message {
	if p.Check != "" && p.Check != f.Check {
		return contract.Message{}
	}
	isNode := func(m contract.Message) bool { return m.Text == p.Node }
	if p.Node != "" && findMessage(f.ReportText, isNode).IsZero() {
		return contract.Message{}
	}
	for _, value := range p.Values {
		hasValue := func(m contract.Message) bool { return strings.Contains(m.Text, value) }
		if findMessage(f.ReportText, hasValue).IsZero() {
			return contract.Message{}
		}
	}

	switch {
	case p.Key != "":
		hasKey := func(m contract.Message) bool { return strings.HasPrefix(m.Key, p.Key) }
		return findMessage(f.ReportText, hasKey)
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
