package wording

import (
	"bytes"
	"encoding/json"
	"strings"
	"unicode"

	"6.824/labrpc/labtest/contract"
)

// A CallDescriber is the input of an operation that can be shown as a call, such as Get("x").
type CallDescriber interface{ DescribeCall() string }

// A resultDescriber is the input of an operation that knows how to show its output. An empty text
// means that the operation returns nothing.
type resultDescriber interface{ DescribeResult(output any) string }

// Call describes the input of a client's operation.
func Call(input any) contract.Message {
	if describer, ok := input.(CallDescriber); ok {
		return contract.Verbatim(describer.DescribeCall())
	}
	return contract.Say("%+v", input)
}

// Result describes the output of a client's operation. It is empty if nothing was returned.
func Result(input, output any) contract.Message {
	if output == nil {
		return contract.Message{}
	}
	if describer, ok := input.(resultDescriber); ok {
		return contract.Verbatim(describer.DescribeResult(output))
	}
	_, isCall := input.(CallDescriber)
	text, isText := output.(string)
	if isText && (isCall || text == "") {
		return contract.Say("%q", text)
	}
	return contract.Say("%+v", output)
}

// Request shows an operation of a case as a call. For example, the name "put" with the argument
// {"key":"x","value":"a","version":3} becomes Put("x", "a", version=3).
func Request(name string, arg []byte) string {
	method := []rune(name)
	if len(method) > 0 {
		method[0] = unicode.ToUpper(method[0])
	}
	return string(method) + "(" + arguments(arg, Shorten) + ")"
}

// Fields shows the fields of a message that is encoded in JSON, as in "Term=3, Log=…". A long
// value is left out as a whole.
func Fields(object []byte) string {
	const longest = 24
	return arguments(object, func(value string) string {
		if len(value) > longest {
			return "…"
		}
		return value
	})
}

// arguments lists the members of a JSON object in their order, and passes each value through
// abbreviate. Any other text is only shortened.
func arguments(object []byte, abbreviate func(value string) string) string {
	decoder := json.NewDecoder(bytes.NewReader(object))
	opening, _ := decoder.Token()
	if opening != json.Delim('{') {
		return Shorten(string(object))
	}

	var args []string
	for decoder.More() {
		token, _ := decoder.Token()
		name, isName := token.(string)
		var value json.RawMessage
		err := decoder.Decode(&value)
		if !isName || err != nil {
			return Shorten(string(object))
		}
		arg := abbreviate(string(value))
		needsNoName := value[0] == '"' && (name == "key" || name == "value")
		if !needsNoName {
			arg = name + "=" + arg
		}
		args = append(args, arg)
	}
	return strings.Join(args, ", ")
}

// Shorten replaces the middle of a text by "…" if the text would take more than half a row.
func Shorten(text string) string {
	const head, tail = 32, 15
	runes := []rune(text)
	if len(runes) <= head+1+tail {
		return text
	}
	return string(runes[:head]) + "…" + string(runes[len(runes)-tail:])
}
