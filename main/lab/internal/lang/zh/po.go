package zh

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/rivo/uniseg"
)

// Ext is the file extension of a catalog.
const Ext = ".po"

// A catalog is a parsed translation file. The format is a subset of gettext's PO format:
//
//	# A header comment.
//
//	# A comment on the entry.
//	msgid "%v has "
//	"crashed"
//	msgstr "%v 已崩溃"
type catalog struct {
	name    string   // base name of the file
	header  []string // the comment lines before the first blank line
	entries []entry
}

// An entry is the translation of one message.
type entry struct {
	comments []string // the comment lines above the entry, including the "#"
	key      string   // the msgid: an English text or format string
	chinese  string   // the msgstr
}

// parseCatalog parses text, the contents of the named catalog file.
func parseCatalog(name, text string) (*catalog, error) {
	parser := catalogParser{catalog: &catalog{name: name}}
	for i, line := range strings.Split(text, "\n") {
		if err := parser.parseLine(strings.TrimSpace(line)); err != nil {
			return nil, fmt.Errorf("%s:%d: %w", name, i+1, err)
		}
	}
	return parser.catalog, nil
}

// A catalogParser builds a catalog line by line.
type catalogParser struct {
	catalog         *catalog
	pendingComments []string // comments that are not yet attached to the header or an entry
	inMsgid         bool     // whether the latest keyword was msgid, so that msgstr must come next
}

// parseLine parses one line, which must have no surrounding white space.
func (p *catalogParser) parseLine(line string) error {
	hasEntries := len(p.catalog.entries) > 0
	keyword, quoted, _ := strings.Cut(line, " ")
	switch {
	case line == "":
		if !hasEntries && p.catalog.header == nil {
			p.catalog.header = p.pendingComments
			p.pendingComments = nil
		}
		return nil
	case line[0] == '#':
		p.pendingComments = append(p.pendingComments, line)
		return nil
	case keyword == "msgid" && !p.inMsgid:
		p.catalog.entries = append(p.catalog.entries, entry{comments: p.pendingComments})
		p.pendingComments = nil
		p.inMsgid = true
		return p.appendString(quoted)
	case keyword == "msgstr" && p.inMsgid:
		p.inMsgid = false
		return p.appendString(quoted)
	case line[0] == '"' && hasEntries:
		return p.appendString(line)
	default:
		return fmt.Errorf("want msgid and msgstr in turn, not %s", line)
	}
}

// appendString appends a quoted string to the msgid or msgstr that is being parsed.
func (p *catalogParser) appendString(quoted string) error {
	text, err := strconv.Unquote(quoted)
	if err != nil {
		return fmt.Errorf("want a quoted string, not %s", quoted)
	}
	last := &p.catalog.entries[len(p.catalog.entries)-1]
	if p.inMsgid {
		last.key += text
	} else {
		last.chinese += text
	}
	return nil
}

// String returns the catalog in PO format.
func (c *catalog) String() string {
	var paragraphs []string
	if c.header != nil {
		paragraphs = append(paragraphs, strings.Join(c.header, "\n")+"\n")
	}
	for _, entry := range c.entries {
		var out strings.Builder
		for _, comment := range entry.comments {
			out.WriteString(comment + "\n")
		}
		out.WriteString(formatField("msgid", entry.key))
		out.WriteString(formatField("msgstr", entry.chinese))
		paragraphs = append(paragraphs, out.String())
	}
	return strings.Join(paragraphs, "\n")
}

// formatField returns a keyword and its quoted text. It wraps a long text at the places where
// Unicode allows a line break.
func formatField(keyword, text string) string {
	const maxWidth = 99
	var out strings.Builder
	prefix := keyword + " " // only the first line has a prefix
	line := ""
	state := -1 // uniseg's initial state
	for text != "" {
		var word string
		word, text, _, state = uniseg.FirstLineSegmentInString(text, state)
		if line != "" && uniseg.StringWidth(prefix+strconv.Quote(line+word)) > maxWidth {
			out.WriteString(prefix + strconv.Quote(line) + "\n")
			prefix = ""
			line = ""
		}
		line += word
	}
	out.WriteString(prefix + strconv.Quote(line) + "\n")
	return out.String()
}
