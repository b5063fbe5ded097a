package zh

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/rivo/uniseg"
)

// Ext ends the name of a catalog.
const Ext = ".po"

// A catalog is a file in a subset of gettext's PO format: comments, msgid and msgstr.
type catalog struct {
	name    string
	head    []string // the comments before the first empty line
	entries []entry
}

type entry struct {
	comments     []string
	key, chinese string
}

func parse(name, text string) (*catalog, error) {
	c := &catalog{name: name}
	var (
		comments []string
		e        *entry  // the last one
		open     *string // its part that a quoted string continues
	)
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		keyword, quoted, _ := strings.Cut(line, " ")
		awaited := e != nil && open == &e.key
		switch {
		case line == "":
			if e == nil && c.head == nil {
				c.head, comments = comments, nil
			}
			continue
		case line[0] == '#':
			comments = append(comments, line)
			continue
		case keyword == "msgid" && !awaited:
			c.entries = append(c.entries, entry{comments: comments})
			comments = nil
			e = &c.entries[len(c.entries)-1]
			open = &e.key
		case keyword == "msgstr" && awaited:
			open = &e.chinese
		case line[0] == '"' && e != nil:
			quoted = line
		default:
			return nil, fmt.Errorf("%s:%d: want msgid and msgstr in turn, not %s", name, i+1, line)
		}
		part, err := strconv.Unquote(quoted)
		if err != nil {
			return nil, fmt.Errorf("%s:%d: want a quoted string, not %s", name, i+1, quoted)
		}
		*open += part
	}
	return c, nil
}

func (c *catalog) String() string {
	var parts []string
	if c.head != nil {
		parts = append(parts, strings.Join(c.head, "\n")+"\n")
	}
	for _, e := range c.entries {
		var b strings.Builder
		for _, comment := range e.comments {
			b.WriteString(comment + "\n")
		}
		parts = append(parts, b.String()+wrap("msgid", e.key)+wrap("msgstr", e.chinese))
	}
	return strings.Join(parts, "\n")
}

// wrap returns a keyword with its text, in lines that end before column 100.
func wrap(keyword, text string) string {
	const width = 99
	var b strings.Builder
	before := keyword + " "
	line := ""
	for state := -1; text != ""; {
		var word string
		word, text, _, state = uniseg.FirstLineSegmentInString(text, state)
		if line != "" && uniseg.StringWidth(before+strconv.Quote(line+word)) > width {
			b.WriteString(before + strconv.Quote(line) + "\n")
			before, line = "", ""
		}
		line += word
	}
	return b.String() + before + strconv.Quote(line) + "\n"
}
