package lab1

import (
	"encoding/json"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// maxValueWidth is the number of bytes that the fields of one RPC may take in a report.
const maxValueWidth = 90

// describeReply is like [describeFields], but also has words for a reply that has nothing to show.
func describeReply(encoded string) contract.Message {
	fields := describeFields(encoded)
	if fields == "" {
		return contract.Say("an empty reply")
	}
	return contract.Verbatim(fields)
}

// describeFields shows the arguments or the reply of an RPC, as in `Kind=2, File="pg-grimm.txt"`.
// encoded is JSON, and may have been cut off. Empty strings and lists are left out, but a 0 stays,
// since it often means a map task or the first task. A field that does not fit becomes Name=….
func describeFields(encoded string) string {
	decoder := json.NewDecoder(strings.NewReader(encoded))
	opening, _ := decoder.Token()
	if opening != json.Delim('{') {
		return encoded
	}

	var fields []string
	room := maxValueWidth
	for decoder.More() {
		token, _ := decoder.Token()
		name, isName := token.(string)
		if !isName {
			fields = append(fields, "…")
			break
		}
		rest := strings.TrimPrefix(encoded[decoder.InputOffset():], ":")
		var value json.RawMessage
		err := decoder.Decode(&value)

		text := string(value)
		switch {
		case slices.Contains([]string{`""`, "null", "[]", "{}"}, text):
			continue
		case strings.HasPrefix(rest, "{"):
			text = "{" + describeFields(rest) + "}"
		case err != nil || len(text) > max(room, len("false")):
			text = "…"
		}
		fields = append(fields, name+"="+text)
		room -= len(name) + len(text)
		if err != nil {
			break
		}
	}
	return strings.Join(fields, ", ")
}
