//go:build !part || part_mr

package playgrounds

import (
	"bytes"
	"cmp"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"6.824/mr"
	"6.824/mr/shuffle"
	"6.824/mr/store"
	"6.824/mr/tasks"
)

// How much of a job the picture gets.
const (
	mostWords   = 5  // of a page or a pile
	mostLetters = 40 // of a word, or of a page's text
)

// mrJob follows a job for the picture. Its exported fields are the JSON that labs/mr.js draws.
type mrJob struct {
	Pages []*mrTask `json:"pages"` // the map tasks
	Piles []*mrTask `json:"piles"` // the reduce tasks

	files sync.Map // by worker, a *bytes.Buffer with a copy of the file that it has created last
}

// mrTask is a page or a pile. A page has counts once it is done, and a pile once it is handed out.
type mrTask struct {
	Text      string       `json:"text,omitempty"` // how a page begins
	Attempts  []*mrAttempt `json:"attempts,omitempty"`
	Done      bool         `json:"done"`
	Top       []mrCount    `json:"top,omitempty"` // the most frequent words
	Different int          `json:"different"`     // how many words there are in all
	// Sources lists the pages that have words for a pile.
	Sources []int `json:"sources,omitempty"`

	counts []mrCount
}

// mrAttempt is a worker's attempt at a task.
type mrAttempt struct {
	Node  string        `json:"node"`
	Since time.Duration `json:"since"`
	// State is "busy", "done", "lost" if the worker has crashed, or else "void".
	State string `json:"state"`

	id tasks.Attempt
}

// mrCount says how often a word occurs.
type mrCount struct {
	Word  string `json:"word"`
	Pile  int    `json:"pile"`
	Parts []int  `json:"parts"`           // on each page that has it
	Total string `json:"total,omitempty"` // as the output has it

	whole string // the word, of which Word may be the beginning
	n     int    // the sum of Parts
}

func newMRJob(pages []string, piles int) *mrJob {
	j := &mrJob{}
	for _, page := range pages {
		j.Pages = append(j.Pages, &mrTask{Text: shortened(page)})
	}
	for range piles {
		j.Piles = append(j.Piles, &mrTask{})
	}
	return j
}

func shortened(text string) string {
	if letters := []rune(text); len(letters) > mostLetters {
		return string(letters[:mostLetters]) + "…"
	}
	return text
}

// busy returns the attempt at which a machine works, or nil.
func (j *mrJob) busy(node string) (tasks.ID, *mrAttempt) {
	for phase, all := range [][]*mrTask{j.Pages, j.Piles} {
		for n, t := range all {
			for _, a := range t.Attempts {
				if a.Node == node && a.State == "busy" {
					return tasks.ID{Phase: tasks.Phase(phase), N: n}, a
				}
			}
		}
	}
	return tasks.ID{}, nil
}

// end ends the attempt at which a machine works, if there is one.
func (j *mrJob) end(node, state string) {
	if _, a := j.busy(node); a != nil {
		a.State = state
	}
}

// follow takes a change that the coordinator has made.
func (j *mrJob) follow(now time.Duration, ch mr.Change) {
	all := [][]*mrTask{j.Pages, j.Piles}[ch.ID.Phase]
	if ch.ID.N >= len(all) {
		return // a late report of the job before
	}
	t := all[ch.ID.N]
	i := slices.IndexFunc(t.Attempts, func(a *mrAttempt) bool { return a.id == ch.Attempt })
	isPage := ch.ID.Phase == tasks.Map
	switch {
	case ch.What == "handed out" && i >= 0: // again, since the answer was lost
		t.Attempts[i].State = "busy"
	case ch.What == "handed out":
		node, _, _ := strings.Cut(ch.Worker, ".")
		j.end(node, "void")
		t.Attempts = append(t.Attempts, &mrAttempt{node, now, "busy", ch.Attempt})
		if !isPage {
			j.gather(ch.ID.N)
		}
	case i < 0 || t.Done:
	case ch.What == "finished" && isPage:
		t.Attempts[i].State, t.Done = "done", true
		t.keep(j.read(ch.Worker))
	case ch.What == "committed":
		t.Attempts[i].State, t.Done = "done", true
	}
}

// keep gives a task its counts.
func (t *mrTask) keep(counts []mrCount) {
	slices.SortFunc(counts, func(a, b mrCount) int {
		return cmp.Or(cmp.Compare(b.n, a.n), cmp.Compare(a.whole, b.whole))
	})
	t.counts, t.Top, t.Different = counts, counts[:min(mostWords, len(counts))], len(counts)
}

// read returns the counts in the intermediate file that a worker has just reported.
func (j *mrJob) read(worker string) (counts []mrCount) {
	file, _ := j.files.Load(worker)
	for pile := range j.Piles {
		m, err := shuffle.Merge(oneFile{bytes: file.(*bytes.Buffer).Bytes()}, "", []string{""},
			pile)
		if err != nil {
			panic(err) // the coordinator has accepted the file, and nothing damages the copy
		}
		for m.Next() {
			n := len(slices.Collect(m.Values()))
			counts = append(counts,
				mrCount{Word: shortened(m.Key()), Pile: pile, Parts: []int{n}, whole: m.Key(),
					n: n})
		}
	}
	return counts
}

// gather collects a pile's part of every intermediate file, as its reduce task does.
func (j *mrJob) gather(pile int) {
	var counts []mrCount
	var sources []int
	index := map[string]int{}
	for n, page := range j.Pages {
		for _, c := range page.counts {
			if c.Pile != pile {
				continue
			}
			sources = append(sources, n)
			if i, ok := index[c.whole]; ok {
				counts[i].Parts = slices.Concat(counts[i].Parts, c.Parts)
				counts[i].n += c.n
			} else {
				index[c.whole] = len(counts)
				counts = append(counts, c)
			}
		}
	}
	j.Piles[pile].Sources = slices.Compact(sources)
	j.Piles[pile].keep(counts)
}

// withTotals returns a copy of the job with the totals that the sorted lines of its output have.
func (j *mrJob) withTotals(lines []string) *mrJob {
	with := &mrJob{Pages: j.Pages}
	for _, p := range j.Piles {
		pile := *p
		pile.Top = slices.Clone(p.Top)
		for k, c := range pile.Top {
			if i, _ := slices.BinarySearch(lines, c.whole+" "); i < len(lines) {
				if total, ok := strings.CutPrefix(lines[i], c.whole+" "); ok {
					pile.Top[k].Total = total
				}
			}
		}
		with.Piles = append(with.Piles, &pile)
	}
	return with
}

// copying is a worker's store, which gives a job a copy of what the worker writes. To read the
// files themselves would be an event of the history.
type copying struct {
	store.Store
	job    *mrJob
	worker string
}

func (s copying) Create(name string) (store.Sink, error) {
	f, err := s.Store.Create(name)
	if err != nil {
		return nil, err
	}
	contents := new(bytes.Buffer)
	s.job.files.Store(s.worker, contents)
	return struct {
		io.Writer
		io.Closer
	}{io.MultiWriter(f, contents), f}, nil
}

// oneFile is a store in which every name opens the same file. It can do nothing else.
type oneFile struct {
	store.Store
	bytes []byte
}

func (s oneFile) Open(string) (store.Source, error) {
	return struct {
		*bytes.Reader
		io.Closer
	}{bytes.NewReader(s.bytes), io.NopCloser(nil)}, nil
}
