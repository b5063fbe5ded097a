package traps

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const root = "../../../../.."

// A list is a lab's file in testdata.
type list struct {
	solution string // its directory
	seeds    int    // of each scenario in the steps that must stay green; 0 means all
	entries  []*entry
}

// An entry is a paragraph of a list: some claims, and a patch that breaks them or why there is
// none.
type entry struct {
	line   int
	claims []claim
	fields map[string]string
}

// keys are those of an entry's fields.
var keys = []string{"step", "check", "mutant", "in", "import", "-", "+", "no rule", "uncaught"}

func listFile(lab string) string { return filepath.Join("testdata", lab+".txt") }

func readList(t *testing.T, lab string) *list {
	text, err := os.ReadFile(listFile(lab))
	require.NoError(t, err)
	l, err := parseList(string(text))
	require.NoError(t, err, listFile(lab))
	return l
}

var field = regexp.MustCompile(`^(?:([-+>])|([a-z ]+):)(?: (.*))?$`)

func parseList(text string) (l *list, err error) {
	l = &list{}
	var part string
	var e *entry
	lines := strings.Split(strings.ReplaceAll(text, "\r", ""), "\n")
	for i := 0; i < len(lines); i++ {
		line, number := lines[i], i+1
		for ; i+1 < len(lines) && strings.HasPrefix(lines[i+1], " "); i++ {
			line += " " + strings.TrimSpace(lines[i+1])
		}
		if line == "" {
			e = nil
		}
		if line == "" || line[0] == '#' {
			continue
		}
		m := field.FindStringSubmatch(line)
		if m == nil {
			return nil, fmt.Errorf("line %d: %q has no key", number, line)
		}
		switch key, value := m[1]+m[2], m[3]; {
		case key == "solution":
			l.solution = filepath.Join(root, value)
		case key == "seeds":
			if l.seeds, err = strconv.Atoi(value); err != nil {
				return nil, fmt.Errorf("line %d: %w", number, err)
			}
		case key == "part":
			part = value
		case key == ">":
			if e == nil {
				e = &entry{line: number, fields: map[string]string{}}
				l.entries = append(l.entries, e)
			}
			e.claims = append(e.claims, claim{part, value})
		case e == nil || !slices.Contains(keys, key) || e.has(key):
			return nil, fmt.Errorf("line %d: unexpected %q", number, key)
		default:
			e.fields[key] = value
		}
	}
	return l, nil
}

func (e *entry) has(key string) bool {
	_, ok := e.fields[key]
	return ok
}

func (e *entry) hasPatch() bool { return e.has("mutant") || e.has("-") }

var stepField = regexp.MustCompile(`^(\w+) (\d+) "(.+)"$`)

// step returns the step whose rule the patch breaks, and the step's words for that rule.
func (e *entry) step() (at place, words string) {
	m := stepField.FindStringSubmatch(e.fields["step"])
	if m == nil {
		return place{}, ""
	}
	number, _ := strconv.Atoi(m[2])
	return place{m[1], number}, m[3]
}

var word = regexp.MustCompile(`\w+`)

// name returns the name of the entry's subtest: its part, and the first words of its first claim.
func (e *entry) name() string {
	words := word.FindAllString(e.claims[0].text, 7)
	return e.claims[0].part + "/" + strings.Join(words, "_")
}
