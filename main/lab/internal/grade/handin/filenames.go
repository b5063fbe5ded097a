package handin

import (
	"io/fs"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// archiveSuffix matches one or more archive extensions, such as ".zip" or ".tar.gz".
var archiveSuffix = regexp.MustCompile(`(?i)(\.(zip|tar|tgz|gz|bz2|xz|zst|rar|7z))+$`)

// IsArchive reports whether name has the extension of an archive, even of an unsupported format.
func IsArchive(name string) bool { return archiveSuffix.MatchString(name) }

// BaseName returns the name of a submission without its directory and archive extension. For
// example, "class/ann.tar.gz" becomes "ann".
func BaseName(submission string) string {
	return archiveSuffix.ReplaceAllString(filepath.Base(filepath.Clean(submission)), "")
}

// FoldName normalizes the case and the Unicode form of name, so that file names that are
// equivalent on macOS or Windows compare equal.
func FoldName(name string) string { return strings.ToLower(norm.NFC.String(name)) }

// printableName escapes what is not UTF-8, and replaces control characters with underscores.
func printableName(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || r == '\uFEFF' {
			return '_'
		}
		return r
	}, escapeInvalid(name))
}

// localName cleans a path from an archive, and converts it to forward slashes. It refuses a path
// that points outside the submission, such as "../x".
func localName(raw string) (string, error) {
	name := path.Clean(strings.ReplaceAll(printableName(raw), `\`, "/"))
	if name == "/" { // Some zip files have an entry for their root.
		return ".", nil
	}
	if !filepath.IsLocal(name) {
		return "", Refuse("the name %.200q leads out of the submission", name)
	}
	return name, nil
}

// relativeTo returns the slash-separated name relative to dir, and reports whether name is dir or
// lies inside it.
func relativeTo(dir, name string) (string, bool) {
	switch dir {
	case name:
		return ".", true
	case ".":
		return name, true
	}
	return strings.CutPrefix(name, dir+"/")
}

// isWithin reports whether the slash-separated name is dir or lies inside it.
func isWithin(dir, name string) bool {
	_, ok := relativeTo(dir, name)
	return ok
}

// isHidden reports whether name is metadata of version control, an editor or macOS, such as
// ".git".
func isHidden(name string) bool { return strings.HasPrefix(name, ".") || name == "__MACOSX" }

// isHiddenPath reports whether any element of a slash-separated path is hidden.
func isHiddenPath(name string) bool {
	return slices.ContainsFunc(strings.Split(name, "/"), isHidden)
}

// isHiddenEntry is like [isHidden] for the top level of the folder that holds a class's
// submissions. There, a leading dot may belong to the name of a Moodle group, as in
// ".NET_7_assignsubmission_file".
func isHiddenEntry(name string) bool {
	if strings.HasPrefix(name, "._") { // macOS stores the attributes of any file under this prefix.
		return true
	}
	if upload, ok := parseMoodleName(name); ok && upload.sender.ID != "" {
		return false
	}
	return isHidden(name)
}

// withoutHiddenEntries removes the files for which [isHiddenEntry] is true. It modifies the slice.
func withoutHiddenEntries(files []fs.DirEntry) []fs.DirEntry {
	return slices.DeleteFunc(files, func(f fs.DirEntry) bool { return isHiddenEntry(f.Name()) })
}
