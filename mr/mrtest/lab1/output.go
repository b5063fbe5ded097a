package lab1

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/mr/mrtest/internal/memfs"
)

// An output is what the course's test would take for the job's result, at one time.
type output struct {
	lines []string          // of all files, sorted, without the empty ones
	from  map[string]string // the file of each line
	files map[string]*memfs.Node
	keys  map[string][]string // the keys in each file that has any
	// pattern matches the names of the files.
	pattern string
	// unreadable is the first file that the user may not read, "" if there is none.
	unreadable string
}

// output reads the output. Until 2025 the course takes every file whose name begins with mr-out,
// even a temporary one. Since then only the tests of timing and of the job count do.
func (j *job) output() output { return j.outputOf(func(string) bool { return true }) }

// outputOf reads those files of the output whose names it accepts.
func (j *job) outputOf(accepts func(name string) bool) output {
	pattern := "mr-out*"
	if j.suite.Since(2026) && !j.app.varies {
		pattern = "mr-out-[0-9]"
	}
	o := output{from: map[string]string{}, files: map[string]*memfs.Node{},
		keys: map[string][]string{}, pattern: pattern}
	var read func(dir *memfs.Node, above string)
	read = func(dir *memfs.Node, above string) {
		for _, name := range dir.Names() {
			node := dir.Child(name)
			if node.IsDir() && j.suite.Since(2026) { // its test uses find
				read(node, above+name+"/")
			} else if ok, _ := path.Match(pattern, name); ok && accepts(above+name) {
				o.add(above+name, node)
			}
		}
	}
	j.system.Inspect(func() { read(j.dir, "") })
	slices.Sort(o.lines)
	return o
}

func (o *output) add(name string, file *memfs.Node) {
	o.files[name] = file
	if file.Allows(memfs.Read) != nil {
		o.unreadable = cmp.Or(o.unreadable, name)
		return
	}
	for line := range strings.SplitSeq(string(file.Data), "\n") {
		if line != "" {
			o.lines = append(o.lines, line)
			o.from[line] = name
			key, _, _ := strings.Cut(line, " ")
			o.keys[name] = append(o.keys[name], key)
		}
	}
}

// filesWith returns the sorted names of the files that have a line for a key.
func (o output) filesWith(key string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(o.keys)), func(name string) bool {
		return !slices.Contains(o.keys[name], key)
	})
}

// strayFile returns the first file that has lines, but not the name of an output file, or "".
func (o output) strayFile() string {
	for _, name := range slices.Sorted(maps.Keys(o.keys)) {
		if !finalName.MatchString(name) {
			return name
		}
	}
	return ""
}

// is reports whether the output can be read, and has the lines that are wanted.
func (o output) is(want []string) bool { return o.unreadable == "" && slices.Equal(o.lines, want) }

// difference says how the output differs from the lines that are wanted, if it does.
func (o output) difference(want []string) contract.Message {
	switch {
	case o.unreadable != "":
		return contract.Say("%s can't be read by its owner: permission denied", o.unreadable)
	case slices.Equal(o.lines, want):
		return contract.Message{}
	case len(o.files) == 0:
		return contract.Say("the workers' directory has no file %s", o.pattern)
	}
	all := o.differences(want)
	if len(all) == 1 {
		return all[0].text
	}
	return contract.Say("%s (%d lines differ)", all[0].text, len(all))
}

// A mismatch is a line that is wrong or missing.
type mismatch struct {
	key  string
	file string // that has it; "" if it is missing
	text contract.Message
}

// differences returns the mismatches of an output: first its wrong lines, then the missing ones.
func (o output) differences(want []string) (all []mismatch) {
	add := func(line, format string, args ...any) {
		key, _, _ := strings.Cut(line, " ")
		all = append(all, mismatch{key, o.from[line], contract.Say(format, args...)})
	}
	missing := without(want, o.lines)
	for _, line := range without(o.lines, want) {
		key, _, _ := strings.Cut(line, " ")
		if i := slices.IndexFunc(missing, func(wanted string) bool {
			return strings.HasPrefix(wanted, key+" ")
		}); i >= 0 {
			add(line, "%s has %.60q instead of %.60q", o.from[line], line, missing[i])
			missing = slices.Delete(missing, i, i+1)
		} else if slices.Contains(want, line) {
			add(line, "%.60q is there once more, in %s", line, o.from[line])
		} else {
			add(line, "%s has the wrong line %.60q", o.from[line], line)
		}
	}
	for _, line := range missing {
		add(line, "the line %.60q is missing", line)
	}
	return all
}

// without returns the sorted lines that remain if each of the others cancels one.
func without(lines, others []string) (rest []string) {
	for _, line := range lines {
		for len(others) > 0 && others[0] < line {
			others = others[1:]
		}
		if len(others) > 0 && others[0] == line {
			others = others[1:]
		} else {
			rest = append(rest, line)
		}
	}
	return rest
}
