package handin

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"6.824/main/internal/charset"
)

// Windows writes the names in a zip file in the code page of the system's language, and does not
// record which one that is. So the teacher names it. A name that can't be decoded is escaped, and
// its file is kept: most such files are reports, which the build does not need.

// encodingAdvice follows a name that can't be decoded.
const encodingAdvice = "its name can't be decoded: name the encoding, " +
	"as in -archive-encoding gbk for a Chinese Windows, or cp850 for a Western one"

// escapeMark precedes bytes of a name that are written in hexadecimal.
const escapeMark = "⁇"

// decodePath converts a path to UTF-8. It returns the path unchanged if that is impossible.
func decodePath(path string, encoding charset.Encoding) string {
	if decoded, err := encoding.Decode(path); err == nil {
		return decoded
	}
	return path
}

// decodeUnixPath is [decodePath] for a slash-separated path on disk or in a tar file. Its elements
// are UTF-8, except those that an unzip program has left in their code page.
func decodeUnixPath(path string, encoding charset.Encoding) string {
	names := strings.Split(path, "/")
	for i, name := range names {
		if !utf8.ValidString(name) {
			names[i] = decodePath(name, encoding)
		}
	}
	return strings.Join(names, "/")
}

// unixName returns the printable form of a path on disk or in a tar file.
func (c *Copy) unixName(path string) string {
	return printableName(decodeUnixPath(path, c.encoding))
}

// noteIfEscaped lists name in [Copy.Omitted] if it is the first that could not be decoded.
func (c *Copy) noteIfEscaped(name string) {
	if isEscaped(name) && !c.hasEscaped {
		c.hasEscaped = true
		c.Omitted = append(c.Omitted, fmt.Sprintf("%.200s (%s)", name, encodingAdvice))
	}
}

// escapeInvalid writes the bytes of name that are not UTF-8 in hexadecimal, so that every file
// system accepts the name, and different names stay different.
func escapeInvalid(name string) string {
	var escaped strings.Builder
	wasInvalid := false
	for name != "" {
		r, size := utf8.DecodeRuneInString(name)
		isInvalid := r == utf8.RuneError && size == 1
		switch {
		case !isInvalid:
			escaped.WriteString(name[:size])
		case wasInvalid:
			fmt.Fprintf(&escaped, "%X", name[0])
		default:
			fmt.Fprintf(&escaped, "%s%X", escapeMark, name[0])
		}
		name, wasInvalid = name[size:], isInvalid
	}
	return escaped.String()
}

// isEscaped reports whether [escapeInvalid] has changed name.
func isEscaped(name string) bool { return strings.Contains(name, escapeMark) }
