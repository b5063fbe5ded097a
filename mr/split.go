package mr

import "fmt"

// Split is the input of a map task (§3.1, step 1): pieces of files, which are mapped in order.
type Split []Piece

func (s Split) String() string {
	switch len(s) {
	case 0:
		return "nothing"
	case 1:
		return s[0].String()
	}
	return fmt.Sprintf("%v and %d more", s[0], len(s)-1)
}

// Piece is a part of an input file: the lines that begin in the range [From, To) of its bytes. It
// is the whole file if both are 0. A piece that begins beyond the end of its file fails the job.
type Piece struct {
	File string `json:"file"`
	From int64  `json:"from,omitempty"`
	To   int64  `json:"to,omitempty"`
}

func (p Piece) whole() bool { return p.From == 0 && p.To == 0 }

func (p Piece) String() string {
	if p.whole() {
		return p.File
	}
	return fmt.Sprintf("%s, bytes %d to %d", p.File, p.From, p.To)
}

// File is the name of an input file and its size in bytes.
type File struct {
	Name string
	Size int64
}

// A job with up to fewTasks files has a map task per file. With more, small files share a task,
// since a task costs more than a small file. Opening a file costs as much as reading openCost
// bytes.
const (
	fewTasks = 128
	openCost = 4 << 10
)

// Splits divides files among map tasks, in order. Files much larger than size bytes are cut into
// pieces of about that size; with size 0 all files stay whole. See [App.Pieces].
func Splits(files []File, size int64) []Split {
	var pieces []Piece
	var costs []int64
	total := int64(0)
	for _, f := range files {
		parts := cut(f, size)
		pieces = append(pieces, parts...)
		for range parts {
			cost := f.Size/int64(len(parts)) + openCost
			costs = append(costs, cost)
			total += cost
		}
	}
	splits := make([]Split, 0, min(len(pieces), 2*fewTasks))
	room := int64(0) // how much more the last split may cost
	for i, p := range pieces {
		room -= costs[i]
		if room >= 0 {
			last := &splits[len(splits)-1]
			*last = append(*last, p)
			continue
		}
		splits = append(splits, Split{p})
		if len(pieces) > fewTasks {
			room = total/fewTasks - costs[i]
		}
	}
	return splits
}

// cut cuts a file into equal pieces of about size bytes. With size 0, the file stays whole.
func cut(f File, size int64) []Piece {
	n := int64(1)
	if size > 0 {
		n = max(1, f.Size/size)
		if f.Size-n*size > size/2 { // equal pieces rather than a small remainder
			n++
		}
	}
	if n == 1 {
		return []Piece{{File: f.Name}}
	}
	pieces := make([]Piece, n)
	for i := range n {
		pieces[i] = Piece{f.Name, f.Size / n * i, f.Size / n * (i + 1)}
	}
	pieces[n-1].To = f.Size
	return pieces
}
