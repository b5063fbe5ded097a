package shrink

import "slices"

// Testing a batch of candidates yields the index of the first failing candidate, or one of these
// values.
const (
	noneFailed = -1 // all candidates passed
	outOfTime  = -2 // the time budget is used up, so nothing was tested
)

// minimize returns a sublist of items that still makes a test fail. It uses delta debugging (the
// complement step of Zeller and Hildebrandt's ddmin): it tries to remove chunks of items, and
// halves the chunk size after each pass. Unless time runs out, the result is 1-minimal, meaning
// that removing any single item makes the test pass.
//
// firstFailing receives up to batchSize candidates, which it may test in parallel. It returns the
// index of the first candidate that fails, or noneFailed, or outOfTime.
func minimize[T any](items []T, batchSize int, firstFailing func(candidates [][]T) int) []T {
	chunkSize := len(items)
	for len(items) > 0 {
		sizeBeforePass := len(items)
		for start := 0; start < len(items); {
			candidates := complements(items, start, chunkSize, batchSize)
			index := firstFailing(candidates)
			switch index {
			case outOfTime:
				return items
			case noneFailed:
				start += chunkSize * len(candidates)
			default:
				items = candidates[index]
				start += chunkSize * index // Continue where the removed chunk was.
			}
		}

		if chunkSize == 1 && len(items) == sizeBeforePass {
			break
		}
		chunkSize = min((chunkSize+1)/2, len(items))
	}
	return items
}

// complements returns up to limit copies of items. The first lacks the chunk that begins at start,
// the second lacks the following chunk, and so on.
func complements[T any](items []T, start, chunkSize, limit int) [][]T {
	var lists [][]T
	for from := start; from < len(items) && len(lists) < limit; from += chunkSize {
		to := min(from+chunkSize, len(items))
		lists = append(lists, without(items, from, to))
	}
	return lists
}

// without returns a copy of items without items[from:to].
func without[T any](items []T, from, to int) []T {
	return slices.Delete(slices.Clone(items), from, to)
}
