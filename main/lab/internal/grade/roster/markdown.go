package roster

import (
	"fmt"
	"regexp"
	"strings"
)

// A roster that was copied from a chat or a wiki may still have its Markdown. These patterns match
// the joined cells of a row that is only markup.
var (
	codeFence = regexp.MustCompile("^(```+|~~~+) *[\\w-]*$")
	tableRule = regexp.MustCompile(`^[:+]*[-=][-=:+]*$`) // the line below a table's header
)

// withoutMarkdown removes code fences and rules from the rows below a table's header. The first
// fence among these rows closes a block. Text after a closing fence is an error, because it may be
// either a remark or another student.
func withoutMarkdown(table []row) ([]row, error) {
	kept := []row{table[0]}
	isOutsideBlock := false
	for _, r := range table[1:] {
		text := strings.Join(r.cells, "")
		if codeFence.MatchString(text) {
			isOutsideBlock = !isOutsideBlock
			continue
		}
		if isOutsideBlock {
			return nil, fmt.Errorf("line %d is outside the Markdown code fence around the table; "+
				"delete it, or move it inside", r.line)
		}
		if !tableRule.MatchString(text) {
			kept = append(kept, r)
		}
	}
	return kept, nil
}
