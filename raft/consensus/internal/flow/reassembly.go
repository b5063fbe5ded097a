package flow

import (
	"bytes"
	"slices"
)

// reassembly joins the fragments of an entry or a snapshot, which may arrive in any order. It
// copies them only when they are complete.
type reassembly struct {
	parts [][]byte   // contiguous from the start
	have  int        // bytes in parts
	ahead []fragment // after a gap, by offset
	bytes int        // buffered in total
	ended bool       // the last fragment has arrived
	size  int        // the total size, if ended
}

type fragment struct {
	offset int
	data   []byte
}

// add buffers a fragment, and reports whether its data is buffered now. Fragments after a gap may
// take up to maxAhead bytes.
func (r *reassembly) add(offset int, data []byte, last bool, maxAhead int) (held bool) {
	if offset < 0 {
		return false
	}
	if offset > r.have {
		if held := r.addAhead(fragment{offset, data}, maxAhead); !held {
			return false
		}
	}
	if last {
		r.ended, r.size = true, offset+len(data)
	}
	if offset > r.have {
		return true
	}
	r.extend(offset, data)
	next := 0
	for next < len(r.ahead) && r.ahead[next].offset <= r.have {
		f := r.ahead[next]
		r.bytes -= len(f.data)
		r.extend(f.offset, f.data)
		next++
	}
	r.ahead = slices.Delete(r.ahead, 0, next)
	return true
}

func (r *reassembly) addAhead(f fragment, maxAhead int) (held bool) {
	i, known := slices.BinarySearchFunc(r.ahead, f.offset, func(x fragment, offset int) int {
		return x.offset - offset
	})
	more := len(f.data)
	if known {
		more -= len(r.ahead[i].data)
		if more <= 0 {
			return true
		}
	}
	if r.bytes-r.have+more > maxAhead {
		return false
	}
	if known {
		r.ahead[i] = f
	} else {
		r.ahead = slices.Insert(r.ahead, i, f)
	}
	r.bytes += more
	return true
}

// smallPart is the size in bytes below which fragments are joined, so that tiny ones take little
// more memory than their data.
const smallPart = 1 << 10

// extend appends the new data of a fragment that starts no later than the gap.
func (r *reassembly) extend(offset int, data []byte) {
	known := r.have - offset
	if known >= len(data) {
		return
	}
	data = data[known:]
	last := len(r.parts) - 1
	if last >= 0 && len(data) < smallPart && len(r.parts[last]) < smallPart {
		r.parts[last] = append(r.parts[last], data...)
	} else {
		r.parts = append(r.parts, slices.Clip(data))
	}
	r.have += len(data)
	r.bytes += len(data)
}

// data returns all contiguous data.
func (r *reassembly) data() []byte { return bytes.Join(r.parts, nil) }

// complete reports whether all data has arrived.
func (r *reassembly) complete() bool { return r.ended && r.have >= r.size }
