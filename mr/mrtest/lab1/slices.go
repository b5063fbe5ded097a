package lab1

import "slices"

// filter returns a new slice with the items for which keep returns true, or nil if there are none.
func filter[T any](items []T, keep func(T) bool) []T {
	var kept []T
	for _, item := range items {
		if keep(item) {
			kept = append(kept, item)
		}
	}
	return kept
}

// lastN returns a copy of the last n items, or of all items if there are fewer.
func lastN[T any](items []T, n int) []T {
	return slices.Clone(items[max(0, len(items)-n):])
}

// findFirst returns a pointer to the first item that matches, or nil.
func findFirst[T any](items []T, matches func(T) bool) *T {
	if i := slices.IndexFunc(items, matches); i >= 0 {
		return &items[i]
	}
	return nil
}

// findLast returns a pointer to the last item that matches, or nil.
func findLast[T any](items []T, matches func(T) bool) *T {
	for i, item := range slices.Backward(items) {
		if matches(item) {
			return &items[i]
		}
	}
	return nil
}
