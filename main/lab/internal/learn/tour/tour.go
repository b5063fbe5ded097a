// Package tour makes the tours of the labs: texts with recorded runs, to be read as Markdown or as
// a page.
//
// TOUR.md beside each lab is the source of both. A run in it begins with a recipe, in a comment
// that readers of Markdown don't see; the code block below holds its story:
//
//	<!-- run from=300ms to=1s
//	{"case":"raft/TestBasicAgree2B","package":"./raft","test":"TestBasicAgree2B","seed":1,…}
//	{"at":"400ms","for":"300ms","kind":"isolate","nodes":["raft/0"]}
//	-->
//	```text
//	   0.327804s  raft/2   leads term 1
//	```
//
// The recipe is a case, as lab replay runs it. [Tour.Play] runs all of them and updates the
// stories, and a test compares these with the file. A picture, X.svg, is drawn from the transcript
// X.txt beside it. Excerpts of the source are described in excerpt_test.go, which keeps them fresh.
// The page also has the prose of TOUR.zh.md.
package tour

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sync/errgroup"

	"6.824/labrpc/labtest/textfile"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/lang/translation"
)

// File is the name of a tour, in the directory of its lab.
const File = "TOUR.md"

// Tour is the tour of a lab.
type Tour struct {
	Lab        string // raft
	Root       string // directory of the repository
	Dir        string // of the lab, from there, with slashes
	Runs       []*Run
	Lang       words.Language // in which the page opens; it has both
	blocks     []block
	translated translation.Passages
}

// Read reads the tour of a lab, which is in the directory dir of the repository.
func Read(root, dir, lab string) (*Tour, error) {
	path := filepath.Join(root, filepath.FromSlash(dir), File)
	text, err := textfile.ReadFile(path)
	if err != nil {
		return nil, err
	}
	t := &Tour{Lab: lab, Root: root, Dir: dir}
	if t.blocks, err = parse(text); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if t.translated, err = translation.Load(os.DirFS(filepath.Dir(path)), File); err != nil {
		return nil, err
	}
	for i := range t.blocks {
		b := &t.blocks[i] // not a copy: the text is replaced while later blocks are read
		if b.run == nil {
			continue
		}
		if i+1 == len(t.blocks) || t.blocks[i+1].kind != fence {
			return nil, fmt.Errorf("%s: line %d: a run needs a code block for its story", path,
				b.line)
		}
		t.Runs = append(t.Runs, b.run)
	}
	return t, nil
}

// Play runs all recipes with record, some at a time, and updates the stories. record takes the
// text of a case. Play returns an error if a run does not end as its recipe says: the run of a
// mutant, or with the option "breaks", must fail the case's check, and any other must fail none.
func (t *Tour) Play(atATime int, record func(recipe []byte) (*trace.Trace, error)) error {
	var runs errgroup.Group
	runs.SetLimit(atATime)
	for i := range t.blocks {
		b := &t.blocks[i] // not a copy: the text is replaced while later blocks are read
		if b.run == nil {
			continue
		}
		runs.Go(func() error {
			recorded, err := record(b.run.Recipe)
			if err == nil {
				err = b.run.take(recorded)
			}
			if err != nil {
				return fmt.Errorf("%s/%s: line %d: %w", t.Dir, File, b.line, err)
			}
			t.blocks[i+1].text = b.run.story()
			return nil
		})
	}
	return runs.Wait()
}

// Recorded returns the ids that the page gives to the headings with a run below them.
func (t *Tour) Recorded() (ids []string) {
	heading := ""
	for _, b := range t.blocks {
		if b.kind == prose && strings.HasPrefix(b.text, "#") {
			heading = b.text
		} else if b.run != nil {
			ids = append(ids, anchor(heading))
		}
	}
	return ids
}

// Markdown returns the text of the tour's file.
func (t *Tour) Markdown() []byte {
	var out bytes.Buffer
	for i, b := range t.blocks {
		if i > 0 && (b.kind != fence || t.blocks[i-1].kind != comment) {
			out.WriteByte('\n')
		}
		if b.kind == fence {
			out.WriteString(b.opening + b.text + b.closing)
			continue
		}
		out.WriteString(strings.TrimRight(b.text, "\n") + "\n")
	}
	return out.Bytes()
}
