package machinecheck

import (
	"cmp"
	"math/rand/v2"
	"reflect"
)

// An Operation is an argument for Apply or for Read.
type Operation struct {
	Value
	Read bool

	drawn   any    // what draw has returned; no machine gets it
	seed    uint64 // with palette, the random numbers from which it was drawn
	palette Palette
}

func (o Operation) method() string {
	if o.Read {
		return "Read"
	}
	return "Apply"
}

// String returns the call that executes the operation.
func (o Operation) String() string { return o.method() + "(" + o.Value.String() + ")" }

// A drawnCall is the call that executes an operation as it was drawn.
type drawnCall Operation

func (c drawnCall) String() string { return Operation(c).method() + "(" + describe(c.drawn) + ")" }

// changedField returns the path of a field that does not arrive as it was drawn, or "".
func (o Operation) changedField() string {
	return changedField(reflect.ValueOf(o.drawn), reflect.ValueOf(o.decoded()),
		cmp.Or(typeName(o.drawn), "op"))
}

// A Palette is the random numbers that the author's function gets while it draws the operations of
// one run. If they are few, operations meet at the same keys, however many keys there are, and
// some kinds of operations become frequent. An empty palette stands for all numbers.
type Palette []uint64

// DrawPalette returns a palette of a random size.
func DrawPalette(r *rand.Rand) Palette {
	sizes := []int{0, 0, 4, 8, 16}
	p := make(Palette, sizes[r.IntN(len(sizes))])
	for i := range p {
		p[i] = r.Uint64()
	}
	return p
}

// A paletteSource is the source of the random numbers for one operation.
type paletteSource struct {
	all     rand.Source
	palette Palette
	used    int
}

func (s *paletteSource) Uint64() uint64 {
	const most = 64 // after these, a loop may be waiting for a number that the palette lacks
	n := s.all.Uint64()
	s.used++
	if len(s.palette) == 0 || s.used > most {
		return n
	}
	return s.palette[n%uint64(len(s.palette))]
}

// Draw draws n operations, and calls wait before each.
func (s *Subject) Draw(r *rand.Rand, p Palette, n int, wait func()) ([]Operation, *Mistake) {
	ops := make([]Operation, n)
	for i := range ops {
		wait()
		seed := r.Uint64()
		op, mistake := s.drawFrom(seed, p)
		if mistake != nil {
			return nil, mistake
		}
		again, mistake := s.drawFrom(seed, p)
		if mistake != nil {
			return nil, mistake
		}
		if op.Read != again.Read || !op.Equal(again.Value) {
			return nil, newMistake(PureDraw, "From the same random numbers, draw has made %s and "+
				"then %s. Take all that varies from its argument, or no seed can be repeated.",
				op.String(), again.String())
		}
		ops[i] = op
	}
	return ops, nil
}

func (s *Subject) drawFrom(seed uint64, p Palette) (Operation, *Mistake) {
	op, read := s.draw(rand.New(&paletteSource{all: rand.NewPCG(seed, 0), palette: p}))
	value, err := newValue(s.ops, op)
	if err != nil {
		return Operation{}, newMistake(Encodable,
			"The operation %s can't be sent to a server: %v. Use exported fields.",
			describe(op), err)
	}
	return Operation{value, read, op, seed, p}, nil
}
