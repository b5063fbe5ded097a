package linear

import (
	"context"

	"github.com/anishathalye/porcupine"
)

// A walk keeps every state that it has seen, and a model's states can be large. This file first
// tries to linearize a long partition one window of operations at a time, and keeps only the states
// of that window.

const (
	// windowSize is the number of operations in a window.
	windowSize = 1024
	// windowOverlap is the number of operations that consecutive windows share. The last
	// operations of a window's order are not final, because later answers may require a different
	// order.
	windowOverlap = 128
	// maxWindowSteps limits the search of one window. The limit is needed because the work is
	// wasted if a later window fails.
	maxWindowSteps = 500 * windowSize
)

// linearizesByWindows reports whether it finds a linearization of part, window by window. A false
// result proves nothing, because the order of an earlier window is never revised.
func linearizesByWindows(ctx context.Context, model porcupine.Model,
	part []porcupine.Operation) bool {
	w := newWalk(model, part)
	for end := windowSize; ; end += windowSize - windowOverlap {
		w.model, _ = stepLimit{steps: maxWindowSteps}.apply(model)
		if w.extendTo(ctx, min(end, len(part))) != porcupine.Ok {
			return false
		}
		if end >= len(part) {
			return true
		}
		final := w.path
		for range windowOverlap {
			final = final.previous
		}
		final.previous = nil
		clear(w.visited)
	}
}
