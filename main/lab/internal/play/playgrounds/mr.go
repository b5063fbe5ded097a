//go:build !part || part_mr

package playgrounds

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"unicode"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/play"
	"6.824/mr"
	"6.824/mr/mrtest"
	"6.824/mr/tasks"
)

// implementation returns the reference, whose workers let the latest job see their files.
func (c *mrCluster) implementation() mrtest.Implementation {
	return mrtest.Implementation{
		Coordinator: func(e mrtest.CoordinatorEnv) (mrtest.Coordinator, error) {
			return mr.NewCoordinator(mr.Config{
				Files: e.Files, Reduces: e.Reduces, Store: e.Store, Journal: e.Journal,
				Hosts: e.Hosts, ID: fmt.Sprint("j", e.Process.Incarnation()), Machine: e.Process,
				Observe: func(ch mr.Change) { e.Process.Report(ch.What, ch) },
			})
		},
		Worker: func(ctx context.Context, e mrtest.WorkerEnv) error {
			name := fmt.Sprintf("%s.%d", e.Process.Name(), e.Process.Incarnation())
			return mr.RunWorker(ctx, mr.WorkerConfig{
				Name: name, Host: e.Process.Name(), App: e.App, Coordinator: e.End,
				Store: copying{e.Store, c.job.Load(), name}, Input: e.Input,
				Gate: e.Process.GateOf,
				Done: func(r mr.Result) { e.Done(r.Outputs, r.Counters) },
			})
		},
	}
}

// wordCount counts the words of pages that pagesOf has made.
var wordCount = mr.App{
	Map: func(t *mr.Task, _, page string) {
		for word := range strings.FieldsSeq(page) {
			t.Emit(word, "1")
			t.Count("words", 1)
		}
	},
	Reduce: func(_ *mr.Task, _ string, values iter.Seq[string]) string {
		return strconv.Itoa(len(slices.Collect(values)))
	},
}

// pagesOf divides the words of a text among at most six pages, in lower case and with spaces
// between them. A word is a sequence of letters and digits, or a single Chinese character.
func pagesOf(text string) (pages []string) {
	const most = 6
	var spaced strings.Builder
	for _, r := range strings.ToLower(text) {
		switch {
		case unicode.Is(unicode.Han, r):
			fmt.Fprintf(&spaced, " %c ", r)
		case unicode.In(r, unicode.Letter, unicode.Digit, unicode.Mark):
			spaced.WriteRune(r)
		default:
			spaced.WriteByte(' ')
		}
	}
	words := strings.Fields(spaced.String())
	n := min(most, len(words))
	for i := range n {
		pages = append(pages, strings.Join(words[i*len(words)/n:(i+1)*len(words)/n], " "))
	}
	return pages
}

// mrCluster is a coordinator and three workers that count the words of the user's text.
type mrCluster struct {
	submit   func(mr.App, []string) func() ([]string, bool)
	starting bool
	output   func() (lines []string, over bool) // nil before the first job
	job      atomic.Pointer[mrJob]              // without tasks before the first job
}

const mrWorkers = 3

func startMapReduce(g *play.Playground) play.Lab {
	c := &mrCluster{}
	c.job.Store(&mrJob{})
	im := c.implementation()
	c.submit = mrtest.ByHand(g.World, im, mrWorkers, labtest.Can(mrtest.Sorting, mrtest.Results))
	g.OnEvent(c.see)
	return play.Lab{Do: c.do, Refuse: c.refuse, Node: c.describe, Panels: c.panels, Extra: c.extra,
		Tell: mrtest.Suite(im).Tell()}
}

func (c *mrCluster) see(e sim.Event) {
	ch, changed := e.State.(mr.Change)
	switch job := c.job.Load(); {
	case changed:
		job.follow(e.At, ch)
	case e.Kind == trace.KindCrash:
		job.end(e.Node, "lost")
	case e.Kind == trace.KindSent && e.Method == "Coordinator.Ask":
		job.end(e.Node, "void")
	}
}

func (c *mrCluster) extra() any {
	if c.output == nil {
		return nil
	}
	lines, _ := c.output()
	return c.job.Load().withTotals(lines)
}

func (c *mrCluster) refuse(a play.Action) *play.Text {
	if a.Op == "count" && len(pagesOf(a.Text("text"))) == 0 {
		return play.Say("play.mr.no-words")
	}
	return nil
}

func (c *mrCluster) do(_ *sim.Actor, a play.Action) {
	if !c.starting { // another action of this instant may be starting a job
		c.starting = true
		pages := pagesOf(a.Text("text"))
		c.job.Store(newMRJob(pages, mrWorkers))
		c.output = c.submit(wordCount, pages)
		c.starting = false
	}
}

func (c *mrCluster) describe(n *play.Node) {
	id, attempt := c.job.Load().busy(n.ID)
	switch {
	case strings.HasSuffix(n.ID, "coordinator"):
		n.Role, n.Tone = "play.mr.coordinator", "lead"
	case attempt != nil:
		n.Role, n.Tone = "play.mr.works", "busy"
		n.Lines = []*play.Text{play.Say("play.mr.page", "n", id.N+1)}
		if id.Phase == tasks.Reduce {
			n.Lines[0].Key = "play.mr.pile"
		}
	case n.State != "down":
		n.Role = "play.mr.idle"
	}
}

// panels shows the output that is in place, the most frequent words first.
func (c *mrCluster) panels() []play.Panel {
	const most = 100
	p := play.Table("play.mr.counts", "word", "count")
	if c.output == nil {
		return []play.Panel{p}
	}
	type count struct {
		word string
		n    int
	}
	var counts []count
	sum := 0
	lines, over := c.output()
	for _, line := range lines {
		word, number, _ := strings.Cut(line, " ")
		n, _ := strconv.Atoi(number) // the suite has checked the line
		counts = append(counts, count{word, n})
		sum = sum + n
	}
	slices.SortStableFunc(counts, func(a, b count) int { return cmp.Compare(b.n, a.n) })
	for _, c := range counts[:min(most, len(counts))] {
		p.Rows = append(p.Rows, play.Literals(c.word, c.n))
	}
	p.Note = play.Say("play.mr.counts.running")
	if over {
		p.Note = play.Say("play.mr.counts.over", "words", sum, "different", len(counts),
			"shown", len(p.Rows))
	}
	return []play.Panel{p}
}
