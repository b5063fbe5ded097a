package zh

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/lang/zh/keys"
)

// Dir is the directory of the catalogs in the repository.
const Dir = "main/lab/internal/lang/zh"

// sourcesMark begins the comment at the head of a catalog that names its directories. A file
// belongs to the nearest one above it.
const sourcesMark = "# Sources: "

// computedMark is the comment of an entry whose key is no constant of the source, but a value such
// as the kind of a fault.
const computedMark = "#, computed"

// A Project has the catalogs of a repository and the keys in its source.
type Project struct {
	catalogs []*catalog
	chinese  contract.Translation
	keys     []keys.Key
	used     map[string]bool
}

// Open reads a repository.
func Open(tree fs.FS) (*Project, error) {
	dir, err := fs.Sub(tree, Dir)
	if err != nil {
		return nil, err
	}
	p := &Project{used: map[string]bool{}}
	if p.catalogs, err = readAll(dir); err != nil {
		return nil, err
	}
	if p.keys, err = keys.Find(tree); err != nil {
		return nil, err
	}
	p.chinese = merge(p.catalogs)
	for _, k := range p.keys {
		p.used[k.Text] = true
	}
	return p, nil
}

// catalogOf returns the catalog for a file of the source, or nil.
func (p *Project) catalogOf(file string) *catalog {
	for dir := path.Dir(file); dir != "."; dir = path.Dir(dir) {
		for _, c := range p.catalogs {
			for _, line := range c.head {
				dirs, ok := strings.CutPrefix(line, sourcesMark)
				if ok && slices.Contains(strings.Fields(dirs), dir) {
					return c
				}
			}
		}
	}
	return nil
}

func (p *Project) named(file string) (*catalog, error) {
	for _, c := range p.catalogs {
		if file == c.name || file == path.Join(Dir, c.name) {
			return c, nil
		}
	}
	return nil, fmt.Errorf("%s is no catalog in %s", file, Dir)
}

var (
	verb = regexp.MustCompile(`%[-+# 0-9.*\[\]]*[a-zA-Z%]`)
	word = regexp.MustCompile(`[a-zA-Z]{2}`)
)

// lacks reports whether a key has words, and no translation in any catalog.
func (p *Project) lacks(key string) bool {
	return p.chinese[key] == "" && word.MatchString(verb.ReplaceAllString(key, " "))
}

// Missing returns the entries that a catalog lacks, with empty translations.
func (p *Project) Missing(file string) (string, error) {
	c, err := p.named(file)
	if err != nil {
		return "", err
	}
	var todo catalog
	listed := map[string]bool{}
	for _, k := range p.keys {
		if !listed[k.Text] && p.lacks(k.Text) && p.catalogOf(k.File) == c {
			listed[k.Text] = true
			todo.entries = append(todo.entries, entry{key: k.Text,
				comments: []string{fmt.Sprintf("#: %s:%d", k.File, k.Line)}})
		}
	}
	return todo.String(), nil
}

// Tidy returns a catalog in the order of the source, without stale entries, the places that
// [Project.Missing] gave, and repetitions. The error is what [Project.Check] would still find in
// that area.
func (p *Project) Tidy(file string) (string, error) {
	c, err := p.named(file)
	if err != nil {
		return "", err
	}
	left := map[string]entry{}
	for _, e := range c.entries {
		e.comments = slices.DeleteFunc(e.comments,
			func(comment string) bool { return strings.HasPrefix(comment, "#:") })
		if e.chinese != "" {
			left[e.key] = e
		}
	}
	c.entries = nil
	for _, k := range p.keys {
		if e, ok := left[k.Text]; ok {
			c.entries = append(c.entries, e)
			delete(left, k.Text)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(left)) {
		if slices.Contains(left[key].comments, computedMark) {
			c.entries = append(c.entries, left[key])
		}
	}
	return c.String(), p.check(c)
}

// Check returns what is wrong with the catalogs and with the source.
func (p *Project) Check() error {
	errs := []error{p.check(nil)}
	for _, c := range p.catalogs {
		errs = append(errs, p.check(c))
	}
	return errors.Join(errs...)
}

// check checks an area. Nil stands for the files that belong to none.
func (p *Project) check(c *catalog) error {
	var errs []error
	for _, k := range p.keys {
		if (k.Text != "" && !p.lacks(k.Text)) || p.catalogOf(k.File) != c {
			continue
		}
		problem := fmt.Sprintf("%q has no Chinese", k.Text)
		if k.Text == "" {
			problem = "the format is no constant"
		} else if c == nil {
			problem += ", and no catalog has this directory among its sources"
		}
		errs = append(errs, fmt.Errorf("%s:%d: %s", k.File, k.Line, problem))
	}
	if c == nil {
		return errors.Join(errs...)
	}
	for _, e := range c.entries {
		err := fits(e)
		if other := p.chinese[e.key]; other != e.chinese {
			err = fmt.Errorf("has two translations, %q and %q", e.chinese, other)
		} else if !p.used[e.key] && !slices.Contains(e.comments, computedMark) {
			err = errors.New("is no longer in the source")
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %q %w", c.name, e.key, err))
		}
	}
	return errors.Join(errs...)
}

// fits checks that a translation prints the arguments of its key, and no others.
func fits(e entry) error {
	m := contract.Message{Key: e.key}
	for strings.Contains(m.String(), "%!") && len(m.Args) < strings.Count(e.key, "%") {
		m.Args = append(m.Args, contract.Verbatim(fmt.Sprintf("<argument %d>", len(m.Args)+1)))
	}
	if english := m.String(); strings.Contains(english, "%!") ||
		(strings.Contains(english, "contract.") && !strings.Contains(e.key, "contract.")) {
		return errors.New("cannot be translated: print %T and widths with * beforehand")
	}
	got := m.In(contract.Translation{e.key: e.chinese})
	lost := func(arg contract.Message) bool { return !strings.Contains(got, arg.Text) }
	if strings.Contains(got, "%!") || slices.ContainsFunc(m.Args, lost) {
		return fmt.Errorf("has %d arguments, which its Chinese prints as %q", len(m.Args), got)
	}
	return nil
}
