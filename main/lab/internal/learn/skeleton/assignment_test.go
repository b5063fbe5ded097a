package skeleton

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/syllabus"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/learn/playpage"
	"6.824/main/lab/internal/learn/tour"
	"6.824/main/lab/internal/play/catalog"
)

const root = "../../../../.."

// headings are the sections of a part.
var headings = []string{"### The problem", "### What to read", "### The contract", "### Steps",
	"### Traps", "### Questions"}

func TestAssignments(t *testing.T) {
	rubric, err := grade.Parse(grade.DefaultYAML)
	require.NoError(t, err)
	visible := sights(t)
	for _, lab := range Labs() {
		t.Run(lab, func(t *testing.T) {
			blocks, err := readAssignment(files, lab)
			require.NoError(t, err)
			require.Equal(t, 1, blocks[0].headingLevel(), "it begins with its title")
			var want, got []string
			for _, p := range rubric[syllabus.Base(lab)] {
				want = append(want, p.Name)
			}
			for _, text := range splitSections(blocks, 2) {
				if m := partHeading.FindStringSubmatch(text[0].english); m != nil {
					got = append(got, m[1])
					checkPart(t, m[1], text)
				}
			}
			assert.Equal(t, want, got, "the parts of the rubric")
			for _, p := range Parts(lab, words.Chinese) {
				assert.NotEmpty(t, p.Title, "the Chinese heading of part %s lacks ：", p.Name)
				for _, s := range p.Steps {
					assert.NotEmpty(t, s.Title, "%s, step %d lacks ：in Chinese", p.Name, s.Number)
				}
			}
			checkNames(t, lab, blocks, visible)
		})
	}
}

// expect reports a problem at a block, unless ok.
func expect(t *testing.T, ok bool, b block, format string, args ...any) {
	t.Helper()
	if !ok {
		t.Error(b.errorf(format, args...))
	}
}

// checkPart checks that a part has all its sections, and that they have their form.
func checkPart(t *testing.T, name string, text []block) {
	var got []string
	all := splitSections(text, 3)
	for _, section := range all {
		got = append(got, section[0].english)
		expect(t, len(section) > 1, section[0], "the section is empty")
	}
	if !assert.Equal(t, headings, got, text[0].position) {
		return
	}
	steps, whole := splitSections(all[3], 4), false
	for i, step := range steps {
		expect(t, strings.HasPrefix(step[0].english, fmt.Sprintf("#### Step %d: ", i+1)), step[0],
			"this must be step %d", i+1)
		commands := stepCommands(step)
		expect(t, commands != nil, step[0], "the step must end with an indented command")
		whole = false
		for _, command := range commands {
			m := partCommand.FindStringSubmatch(command)
			whole = whole || m != nil
			expect(t, testCommand.MatchString(command) || m != nil && m[1]+m[2] == name, step[0],
				"%q runs neither a test nor this part", command)
		}
	}
	expect(t, whole, all[3][0], "the last step must run the whole part, to reach all its points")

	traps := folded(all[4])
	expect(t, len(traps) > 0, all[4][0], "there is no folded trap")
	for _, trap := range traps {
		verbs := []string{"check", "see"}
		isUncaught := func(b block) bool { return uncaught.MatchString(b.english) }
		if slices.ContainsFunc(trap, isUncaught) {
			verbs = verbs[1:]
		}
		for _, verb := range verbs {
			expect(t, slices.ContainsFunc(trap, func(b block) bool { return b.directive == verb }),
				trap[0], "the trap lacks %s:", verb)
		}
	}
	expect(t, len(folded(all[5])) == 2, all[5][0], "there must be two folded answers")
}

var uncaught = regexp.MustCompile(`tests\scan't\scatch`)

var summary = regexp.MustCompile("^<details>\n<summary>[^`<]+</summary>$")

// folded returns the well-formed <details> among blocks.
func folded(blocks []block) (all [][]block) {
	begin := -1
	for i, b := range blocks {
		if summary.MatchString(b.english) {
			begin = i
		} else if b.english == "</details>" && begin >= 0 {
			all, begin = append(all, blocks[begin:i]), -1
		}
	}
	return all
}

var testName = regexp.MustCompile(`\bTest[A-Z](?:\w|\[[\w-]+\]|\*)*`)

// checkNames checks that the tests, checks, scenes, runs and links of a text exist.
func checkNames(t *testing.T, lab string, blocks []block, visible []string) {
	e, err := newRenderer(lab, root, destination{}, words.English)
	require.NoError(t, err)
	scenarios := scenariosIn(t, suiteDir(lab), map[string]bool{})
	code, err := readCodeFiles(lab, words.English)
	require.NoError(t, err)
	for _, b := range blocks {
		switch b.directive {
		case "check":
			expect(t, e.hints.HintFor(b.arg) != nil, b, "no hints.txt of this lab has that check")
		case "see":
			expect(t, slices.Contains(visible, b.arg), b, "there is no %s", b.arg)
		}
		if strings.Contains(b.english, "details>") {
			expect(t, summary.MatchString(b.english) || b.english == "</details>", b,
				"<details> needs a plain summary on the next line, and blank lines around")
		}
		for _, name := range testName.FindAllString(b.english, -1) {
			expect(t, slices.ContainsFunc(scenarios, func(scenario string) bool {
				ok, _ := path.Match(name, scenario)
				return ok
			}), b, "the suite has no %s", name)
		}
		for _, m := range linkOrCode.FindAllStringSubmatch(b.english, -1) {
			other, toLab := strings.CutPrefix(m[2], "lab:")
			expect(t, m[2] == "" || toLab && slices.Contains(Labs(), other) || code[m[2]] != nil ||
				strings.HasPrefix(m[2], "https://"), b, "the link to %s leads nowhere", m[2])
		}
	}
}

var quotedTest = regexp.MustCompile(`"(Test[A-Z]\w*)"`)

// scenariosIn returns the names of tests in the source of a suite and of the suites that it
// imports. That needs no build. The long tier asks the built suites: see package cli.
func scenariosIn(t *testing.T, dir string, seen map[string]bool) (names []string) {
	if seen[dir] {
		return nil
	}
	seen[dir] = true
	tree := os.DirFS(root)
	own, _ := fs.Glob(tree, dir+"/*.go")
	below, _ := fs.Glob(tree, dir+"/lab1/*.go") // the scenarios of the course's MapReduce
	for _, name := range append(own, below...) {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		code, err := fs.ReadFile(tree, name)
		require.NoError(t, err)
		for _, m := range quotedTest.FindAllSubmatch(code, -1) {
			names = append(names, string(m[1]))
		}
		for _, imported := range importedSuiteDirs(code) {
			names = append(names, scenariosIn(t, imported, seen)...)
		}
	}
	return names
}

// sights returns all arguments that the directive see may have.
func sights(t *testing.T) (all []string) {
	scripts, err := playpage.Scripts()
	require.NoError(t, err)
	for _, lab := range catalog.Labs {
		for _, scene := range scripts[lab.ID].Scenes {
			all = append(all, "scene "+lab.ID+"/"+scene.ID)
		}
		for _, setup := range lab.Setups {
			if setup.IsChallenge() {
				all = append(all, "challenge "+lab.ID+"/"+setup.ID)
			}
		}
	}
	dirs := map[string]string{"agreement": "main/agreement"}
	for _, lab := range Labs() {
		dirs[syllabus.Base(lab)] = path.Dir(suiteDir(lab))
	}
	for name, dir := range dirs {
		text, err := tour.Read(root, dir, name)
		require.NoError(t, err)
		for _, id := range text.RunHeadingIDs() {
			all = append(all, "run "+name+"/"+id)
		}
	}
	return all
}
