package view

import (
	"embed"
	"encoding/json"
	"html/template"
	"io"
	"slices"
	"strconv"
	"time"

	"6.824/labrpc/labtest/internal/fields"
	"6.824/labrpc/labtest/trace"
)

//go:embed page
var pageFiles embed.FS

// scripts are the parts of the page's program in order.
var scripts = slices.Concat([]string{"data.js", "element.js"}, panelScripts,
	[]string{"plane.js", "ink.js", "paint.js", "overview.js", "latency.js", "diagram.js",
		"story.js", "legend.js", "filter.js", "main.js"})

var pageTemplate = template.Must(template.New("page.html").Funcs(template.FuncMap{
	"seconds": func(d time.Duration) string { return (&trace.Event{At: d}).Stamp() },
	"commas":  commas,
	"text":    textElement,
}).ParseFS(pageFiles, "page/page.html"))

// mostContent limits the bytes of states and message contents in a page. The earliest messages
// lose theirs first.
const mostContent = 6 << 20

// writePage writes a self-contained page.
func writePage(w io.Writer, d *Diagram) error {
	return d.writeHTML(w, template.CSS(Style()), template.JS(Program()), false)
}

// writeHTML writes a page, or one that is a frame in another.
func (d *Diagram) writeHTML(w io.Writer, style template.CSS, program template.JS,
	frame bool) error {
	data, cut := d.pageData()
	text, err := json.Marshal(data)
	if err != nil {
		return err
	}
	var notes []template.HTML
	if len(d.Events) < d.total {
		notes = append(notes, textElement("view.note.around", "shown", len(d.Events)-d.First,
			"all", d.total, "time", d.Events[d.First].Stamp()))
	} else if d.First > 0 && !frame {
		notes = append(notes, textElement("view.note.last", "shown", len(d.Events)-d.First,
			"all", len(d.Events), "time", d.Events[d.First].Stamp()))
	}
	if cut > 0 {
		notes = append(notes, textElement("view.note.cut", "n", commas(cut)))
	}
	if len(d.Contents) == 0 && d.sends() {
		notes = append(notes, textElement("view.note.no-contents"))
	}
	if d.Footer == nil {
		notes = append(notes, textElement("view.note.died"))
	}
	return pageTemplate.Execute(w, map[string]any{
		"D": d, "Notes": notes, "Frame": frame, "Lang": d.lang,
		// our own files, and JSON that json.Marshal has escaped
		"Data": template.JS(text), "Style": style, "Script": program,
		"Last": d.lastRows(25), "Events": d.total, "Shown": len(d.Events) - d.First,
	})
}

func file(name string) string {
	b, err := pageFiles.ReadFile("page/" + name)
	if err != nil {
		panic(err) // the file is embedded
	}
	return string(b)
}

// sends reports whether any message was sent.
func (d *Diagram) sends() bool {
	for i := range d.Events {
		if d.Events[i].Kind == trace.KindSent {
			return true
		}
	}
	return false
}

// pageData is the diagram in columns with one item per event; -1 or 0 means none. Strings and
// values are indexes into tables without duplicates.
type pageData struct {
	Header  trace.Header      `json:"header"`
	Footer  *trace.Footer     `json:"footer"`
	Orders  []trace.Order     `json:"orders"`
	Told    []trace.Told      `json:"told"`
	Bands   []Band            `json:"bands"`
	Lanes   []string          `json:"lanes"`
	First   int               `json:"first"` // event to draw
	Break   int               `json:"break"`
	Select  int               `json:"select"`  // event to begin with; -1 leaves it to the page
	Strings []string          `json:"strings"` // 0 is ""
	Values  []json.RawMessage `json:"values"`  // 0 is null

	Seq    []int    `json:"seq"`  // each less the one before
	At     []int64  `json:"at"`   // ns, each less the one before
	Kind   []int    `json:"kind"` // string
	Lane   []int    `json:"lane"`
	Peer   []int    `json:"peer"`   // lane of the message's other end
	Method []int    `json:"method"` // string
	N      []uint64 `json:"n"`
	Copy   []int    `json:"copy"`
	Bytes  []int    `json:"bytes"`
	Text   []int    `json:"text"` // string
	Cause  []int    `json:"cause"`
	Reply  []int    `json:"reply"` // 1 for a reply
	State  []int    `json:"state"` // value
	Says   []int    `json:"says"`  // value: the message's content
}

// pageData returns the columns, and the number of messages whose content did not fit.
func (d *Diagram) pageData() (p *pageData, cut int) {
	p = &pageData{Header: d.Header, Footer: d.Footer, Orders: d.Orders, Told: d.Told,
		Bands: d.Bands, Lanes: d.Lanes, Break: d.Break, Strings: []string{""},
		Values: []json.RawMessage{json.RawMessage("null")}}
	stringAt := table(&p.Strings)
	values := map[string]int{"null": 0, "": 0}
	size := 0
	valueAt := func(v json.RawMessage) int {
		at, known := values[string(v)]
		if !known {
			at = len(p.Values)
			values[string(v)] = at
			p.Values = append(p.Values, v)
			size += len(v)
		}
		return at
	}
	kept := d.kept()
	index := make([]int, len(d.Events)) // by event, in the page
	before := trace.Event{}
	for _, i := range kept {
		e := &d.Events[i]
		if i < d.First {
			p.First++
		}
		index[i] = len(p.Seq)
		p.Seq = append(p.Seq, e.Seq-before.Seq)
		p.At = append(p.At, int64(e.At-before.At))
		p.Kind, p.Lane, p.Peer = append(p.Kind, stringAt(e.Kind)), append(p.Lane, d.Lane[i]),
			append(p.Peer, d.peer(i))
		p.Method, p.Text = append(p.Method, stringAt(e.Method)), append(p.Text, stringAt(e.Text))
		p.Copy = append(p.Copy, e.Copy)
		p.Bytes = append(p.Bytes, e.Bytes)
		p.N = append(p.N, e.N)
		cause := Nowhere
		if c := d.Cause[i]; c >= d.First {
			cause = index[c]
		}
		p.Cause = append(p.Cause, cause)
		p.Reply = append(p.Reply, map[bool]int{true: 1}[d.Reply[i]])
		used := size
		p.State = append(p.State, valueAt(e.State))
		if e.Inside() {
			size = used // they have bounds of their own
		}
		before = *e
	}
	p.Select = Nowhere
	for k := p.First; k < len(kept) && d.Select > 0 && d.Events[kept[k]].At <= d.Select; k++ {
		p.Select = k
	}
	p.Break = Nowhere
	if d.Break >= d.First {
		p.Break = index[d.Break]
	}
	p.Says = make([]int, len(kept))
	for k := len(kept) - 1; k >= p.First; k-- { // the latest first, while there is room
		e := &d.Events[kept[k]]
		if content, ok := d.Contents[e.Seq]; ok && d.leaves(kept[k]) {
			if size > mostContent {
				cut++
				continue
			}
			p.Says[k] = valueAt(content)
		}
	}
	return p, cut
}

// kept returns the events in the page: those to show, and earlier ones that report state. Once
// these are many, it keeps only each node's latest of a kind, and the shards' owners.
func (d *Diagram) kept() (kept []int) {
	records := map[string]int{} // of fields, by server
	seen := map[[2]string]bool{}
	for i := len(d.Events) - 1; i >= 0; i-- {
		e := &d.Events[i]
		switch {
		case i >= d.First, len(e.State) > 0 && !e.Inside(), e.Text == trace.Sampled,
			e.Kind == trace.KindReturn, e.Kind == trace.KindStart, e.Kind == trace.KindCrash,
			e.Kind == trace.KindRestart:
		case e.Inside() && e.Text == trace.Fields && records[e.Node] < fields.FullEvery:
			records[e.Node]++
		default:
			continue
		}
		kind := [2]string{e.Node, e.Kind}
		if e.Kind == trace.Shown {
			kind[1] = e.Text
		}
		if len(kept) < len(d.Events)-d.First+MostEvents/2 || !seen[kind] || e.Text == "owners" {
			kept = append(kept, i)
			seen[kind] = i < d.First
		}
	}
	slices.Reverse(kept)
	return kept
}

// peer returns the lane of a message's other end; for a lost message, its destination.
func (d *Diagram) peer(i int) int {
	e := &d.Events[i]
	if e.To == "" {
		return Nowhere
	}
	caller := slices.Index(d.Lanes, laneOf(e.Node))
	server := slices.Index(d.Lanes, laneOf(e.To))
	if d.Lane[i] == caller || (d.Lane[i] == Nowhere && !d.Reply[i]) {
		return server
	}
	return caller
}

// table returns a function that maps strings to indexes in all.
func table(all *[]string) func(string) int {
	numbers := map[string]int{}
	for i, s := range *all {
		numbers[s] = i
	}
	return func(s string) int {
		at, known := numbers[s]
		if !known {
			at = len(*all)
			numbers[s] = at
			*all = append(*all, s)
		}
		return at
	}
}

// lastRows returns the last events before the violation or the end, for readers without
// JavaScript.
func (d *Diagram) lastRows(n int) []trace.Event {
	end := len(d.Events)
	if d.Break != Nowhere {
		end = d.Break + 1
	}
	return d.Events[max(d.First, end-n):end]
}

// commas formats a number with thousands separators.
func commas(n int) string {
	digits := strconv.Itoa(n)
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits
}
