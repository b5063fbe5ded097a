// Package tour builds the guided tours of the labs. A tour is an explanatory text with recorded
// simulator runs. It can be read as Markdown or as an HTML page.
//
// The source of a tour is the file TOUR.md in the lab's directory. Each run in it consists of a
// recipe, which is hidden in an HTML comment, and a code block with the run's timeline:
//
//	<!-- run from=300ms to=1s
//	{"case":"raft/TestBasicAgree2B","package":"./raft","test":"TestBasicAgree2B","seed":1,…}
//	{"at":"400ms","for":"300ms","kind":"isolate","nodes":["raft/0"]}
//	-->
//	```text
//	   0.327804s  raft/2   leads term 1
//	```
//
// A recipe specifies the test, the seed and the faults, in the file format of "lab replay".
// [Tour.RecordRuns] runs all recipes and regenerates the timelines, and a test compares the result
// with TOUR.md.
//
// [Draw] generates each picture X.svg from the transcript X.txt next to it. Quoted source code is
// kept up to date by excerpt_test.go. The HTML page also contains the translation, TOUR.zh.md.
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

// File is the name of a tour's source file in the directory of its lab.
const File = "TOUR.md"

// A Tour is a parsed TOUR.md.
type Tour struct {
	Lab  string         // name of the lab, such as "raft"
	Root string         // root directory of the repository
	Dir  string         // the lab's directory, slash-separated and relative to Root
	Runs []*Run         // the runs, in the order in which they appear
	Lang words.Language // the language that the HTML page shows initially

	blocks       []block
	translations translation.Passages
}

// Read reads the tour of lab from the directory dir of the repository at root.
func Read(root, dir, lab string) (*Tour, error) {
	file := filepath.Join(root, filepath.FromSlash(dir), File)
	text, err := textfile.ReadFile(file)
	if err != nil {
		return nil, err
	}
	blocks, err := parseBlocks(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	translations, err := translation.Load(os.DirFS(filepath.Dir(file)), File)
	if err != nil {
		return nil, err
	}

	tour := &Tour{Lab: lab, Root: root, Dir: dir, blocks: blocks, translations: translations}
	for i, block := range blocks {
		if block.run == nil {
			continue
		}
		if i+1 == len(blocks) || blocks[i+1].kind != codeBlock {
			return nil, fmt.Errorf("%s: line %d: a run needs a code block for its story",
				file, block.line)
		}
		tour.Runs = append(tour.Runs, block.run)
	}
	return tour, nil
}

// RecordRuns executes each recipe by calling record, and updates the timelines. At most
// parallelism calls run concurrently. Play returns an error if a run has an unexpected outcome;
// see [Run].
func (t *Tour) RecordRuns(parallelism int,
	record func(recipe []byte) (*trace.Trace, error)) error {
	var group errgroup.Group
	group.SetLimit(parallelism)
	for i := range t.blocks {
		// Use a pointer: this block may be a timeline that an earlier goroutine is writing, so
		// copying the whole struct would be a data race.
		recipe := &t.blocks[i]
		if recipe.run == nil {
			continue
		}
		timeline := &t.blocks[i+1]
		group.Go(func() error {
			if err := recipe.run.execute(record); err != nil {
				return fmt.Errorf("%s/%s: line %d: %w", t.Dir, File, recipe.line, err)
			}
			timeline.text = recipe.run.timeline()
			return nil
		})
	}
	return group.Wait()
}

// RunHeadingIDs returns, for each run, the HTML id of the closest heading above the run.
func (t *Tour) RunHeadingIDs() []string {
	var ids []string
	heading := ""
	for _, b := range t.blocks {
		if b.kind == proseBlock && strings.HasPrefix(b.text, "#") {
			heading = b.text
		} else if b.run != nil {
			ids = append(ids, headingID(heading))
		}
	}
	return ids
}

// Markdown returns the tour's current contents in the format of TOUR.md.
func (t *Tour) Markdown() []byte {
	var out bytes.Buffer
	for i, block := range t.blocks {
		// A blank line separates blocks, except for a comment and the code that it describes.
		isCodeAfterComment := i > 0 && block.kind == codeBlock &&
			t.blocks[i-1].kind == commentBlock
		if i > 0 && !isCodeAfterComment {
			out.WriteByte('\n')
		}

		if block.kind == codeBlock {
			out.WriteString(block.openingFence + block.text + block.closingFence)
		} else {
			out.WriteString(strings.TrimRight(block.text, "\n") + "\n")
		}
	}
	return out.Bytes()
}
