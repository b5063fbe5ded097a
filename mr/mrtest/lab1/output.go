package lab1

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"6.824/mr/mrtest/internal/memfs"
)

// An output is a snapshot of the files that the course's test would read as the job's result.
type output struct {
	pattern        string                 // the glob pattern that selected the files
	files          map[string]*memfs.Node // by path, relative to the workers' directory
	lines          []string               // the non-empty lines of all files, sorted
	fileOfLine     map[string]string
	keysByFile     map[string][]string // has no entries for empty files
	unreadableFile string              // the first file without read permission, or ""
}

// finalName matches the proper names of output files, such as "mr-out-7", but not "mr-out-7.tmp".
var finalName = regexp.MustCompile(`(^|/)mr-out-\d\d?$`)

// keyOf returns the key of an output line, such as "king" for "king 7".
func keyOf(line string) string {
	key, _, _ := strings.Cut(line, " ")
	return key
}

// readOutput returns the job's current output.
func (j *job) readOutput() output { return j.readOutputFiles(func(string) bool { return true }) }

// readOutputFiles is like readOutput, but skips the files for which include returns false.
func (j *job) readOutputFiles(include func(name string) bool) output {
	out := output{
		pattern:    "mr-out*",
		files:      map[string]*memfs.Node{},
		fileOfLine: map[string]string{},
		keysByFile: map[string][]string{},
	}
	// Since 2026 the course's tests search subdirectories too. Those that compare the output with
	// a sequential run also use a pattern that excludes temporary files.
	isRecursive := j.suite.Since(goTestYear)
	if j.suite.Since(goTestYear) && !j.app.isNondeterministic {
		out.pattern = "mr-out-[0-9]"
	}

	var walk func(dir *memfs.Node, prefix string)
	walk = func(dir *memfs.Node, prefix string) {
		for _, name := range dir.Names() {
			node := dir.Child(name)
			if node.IsDir() && isRecursive {
				walk(node, prefix+name+"/")
				continue
			}
			matches, _ := path.Match(out.pattern, name) // both patterns are well-formed
			if matches && include(prefix+name) {
				out.addFile(prefix+name, node)
			}
		}
	}
	j.system.Inspect(func() { walk(j.workDir, "") })
	slices.Sort(out.lines)
	return out
}

// hasCompleteOutput reports whether the output is correct. For a nondeterministic app, any
// non-empty output counts.
func (j *job) hasCompleteOutput() bool {
	if j.app.isNondeterministic {
		return len(j.readOutput().lines) > 0
	}
	return j.readOutput().equals(j.wantLines)
}

// finalFilesAreCorrect reports whether the files that match [finalName] hold the correct output.
func (j *job) finalFilesAreCorrect() bool {
	return j.readOutputFiles(finalName.MatchString).equals(j.wantLines)
}

// addFile adds a file and its lines to the output.
func (o *output) addFile(name string, file *memfs.Node) {
	o.files[name] = file
	if file.Allows(memfs.Read) != nil {
		if o.unreadableFile == "" {
			o.unreadableFile = name
		}
		return
	}
	for line := range strings.SplitSeq(string(file.Data), "\n") {
		if line == "" {
			continue
		}
		o.lines = append(o.lines, line)
		o.fileOfLine[line] = name
		o.keysByFile[name] = append(o.keysByFile[name], keyOf(line))
	}
}

// fileNames returns the names of all files, sorted.
func (o output) fileNames() []string { return slices.Sorted(maps.Keys(o.files)) }

// filesWithKey returns the sorted names of the files that have a line for key.
func (o output) filesWithKey(key string) []string {
	return filter(o.fileNames(), func(name string) bool {
		return slices.Contains(o.keysByFile[name], key)
	})
}

// strayFile returns the first file that has lines but does not match [finalName], or "".
func (o output) strayFile() string {
	for _, name := range o.fileNames() {
		if len(o.keysByFile[name]) > 0 && !finalName.MatchString(name) {
			return name
		}
	}
	return ""
}

// countMatches returns the number of lines that match a regular expression.
func (o output) countMatches(expr string) int {
	return len(filter(o.lines, regexp.MustCompile(expr).MatchString))
}

// equals reports whether all files are readable, and together hold exactly the sorted lines want.
func (o output) equals(want []string) bool {
	return o.unreadableFile == "" && slices.Equal(o.lines, want)
}
