package wording

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
)

// firstExtraClient is the number from which a suite may count the extra clients that keep a system
// busy under added faults. It is high so that they can't collide with a scenario's own clients.
const firstExtraClient = 100_000

// Name returns the name under which a server or client is shown. That is its name in the trace,
// except that an extra client such as client/100005 is shown as client/extra5.
func Name(name string) string {
	digits, isClient := strings.CutPrefix(name, "client/")
	if !isClient {
		return name
	}
	number, err := strconv.Atoi(digits)
	isExtra := err == nil && firstExtraClient <= number && number < 2*firstExtraClient
	if !isExtra {
		return name
	}
	return fmt.Sprintf("client/extra%d", number-firstExtraClient)
}

// names lists the servers and clients that a fault names, as in "raft/0, raft/1 and all clients".
func names(patterns []string) contract.Message {
	if isEveryone(patterns) {
		return contract.Say("all nodes")
	}
	return list(eachName(patterns))
}

// eachName describes each of the patterns, which are names, or prefixes followed by *.
func eachName(patterns []string) []contract.Message {
	var described []contract.Message
	for _, pattern := range patterns {
		prefix, isWildcard := strings.CutSuffix(pattern, "*")
		prefix = strings.TrimSuffix(prefix, "/")
		switch {
		case !isWildcard:
			described = append(described, contract.Verbatim(Name(pattern)))
		case prefix == "":
			described = append(described, contract.Say("all nodes"))
		case prefix == "client":
			described = append(described, contract.Say("all clients"))
		case fault.IsClient(prefix):
			described = append(described, contract.Say("all %s clients", prefix))
		default:
			described = append(described, contract.Say("all %s servers", prefix))
		}
	}
	return described
}

// isEveryone reports whether patterns leaves out no server or client.
func isEveryone(patterns []string) bool {
	return len(patterns) == 0 || slices.Contains(patterns, "*")
}

// about returns a sentence whose subject is the given servers, in the singular or the plural.
func about(patterns []string, singular, plural string) contract.Message {
	if len(patterns) == 1 && !strings.HasSuffix(patterns[0], "*") {
		return contract.Say(singular, names(patterns))
	}
	return contract.Say(plural, names(patterns))
}

// list joins at least one item, as in "a, b and c".
func list(items []contract.Message) contract.Message {
	last := len(items) - 1
	if last == 0 {
		return items[0]
	}
	return contract.Say("%s and %s", contract.Join(", ", items[:last]...), items[last])
}
