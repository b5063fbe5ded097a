package hints

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// A Sign is something in a report that is typical of a mistake. All its conditions must hold.
type Sign struct {
	Check string // has failed; "" means any
	Key   string // begins the key of one of the report's messages; "" means any
	Node  string // is named in the report; "" means any
	// Values are parts of what the report passes on unchanged, such as Go's errors.
	Values []string

	// english is a field Report, which the hints of earlier releases have instead.
	english *regexp.Regexp
}

// signsOf returns the signs among the fields of a mistake.
func signsOf(fields map[string][]string) (all []Sign, err error) {
	for _, line := range fields["Typical"] {
		var s Sign
		for condition := range strings.SplitSeq(line, " & ") {
			switch kind, text, _ := strings.Cut(condition, " "); {
			case text != "" && kind == "check" && s.Check == "":
				s.Check = text
			case text != "" && kind == "key" && s.Key == "":
				s.Key = text
			case text != "" && kind == "node" && s.Node == "":
				s.Node = text
			case text != "" && kind == "value":
				s.Values = append(s.Values, text)
			default:
				return nil, fmt.Errorf("%q: want at most one check, key and node, and values", line)
			}
		}
		all = append(all, s)
	}
	for _, pattern := range fields["Report"] {
		english, err := regexp.Compile(pattern)
		if err != nil {
			return nil, err
		}
		all = append(all, Sign{english: english})
	}
	return all, nil
}

// in returns the words of a failure that show the sign, or the zero message.
func (s Sign) in(f Failure) (words contract.Message) {
	if s.english != nil {
		return contract.Verbatim(s.english.FindString(f.Check + ": " + f.What.String()))
	}
	isNode := func(m contract.Message) bool { return m.Text == s.Node }
	if (s.Check != "" && s.Check != f.Check) || (s.Node != "" && find(f.What, isNode).IsZero()) {
		return words
	}
	words = contract.Term(cmp.Or(s.Check, s.Node))
	for _, value := range s.Values {
		if find(f.What, func(m contract.Message) bool { return strings.Contains(m.Text, value) }).
			IsZero() {
			return contract.Message{}
		}
		words = contract.Verbatim(value)
	}
	if s.Key != "" {
		return find(f.What,
			func(m contract.Message) bool { return strings.HasPrefix(m.Key, s.Key) })
	}
	return words
}

// find returns the first among a message and its arguments that fits, or the zero message.
func find(m contract.Message, fits func(contract.Message) bool) contract.Message {
	if fits(m) {
		return m
	}
	for _, arg := range m.Args {
		if found := find(arg, fits); !found.IsZero() {
			return found
		}
	}
	return contract.Message{}
}
