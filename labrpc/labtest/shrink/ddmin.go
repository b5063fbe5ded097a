package shrink

// minimize is delta debugging (the complements of Zeller and Hildebrandt's ddmin): it removes runs
// of items, long ones first, as long as the rest still fails. Unless it is stopped, the result is
// 1-minimal: without any one item it does not fail.
//
// first gets several candidates at once, so that it can try them side by side. It returns the
// index of the first one that fails, -1 if none does, or -2 if the time is up.
func minimize[T any](items []T, beside int, first func(candidates [][]T) int) []T {
	for chunk := len(items); chunk > 0; {
		removed := false
		for at := 0; at < len(items); {
			var candidates [][]T
			for from := at; from < len(items) && len(candidates) < beside; from += chunk {
				candidates = append(candidates, without(items, from, min(from+chunk, len(items))))
			}
			switch i := first(candidates); i {
			case -2:
				return items
			case -1:
				at += chunk * len(candidates)
			default:
				items = candidates[i]
				at = at + chunk*i
				removed = true
			}
		}
		switch {
		case chunk == 1 && !removed:
			return items
		case chunk > 1:
			chunk = min((chunk+1)/2, max(len(items), 1))
		}
	}
	return items
}

// without returns a copy of items without items[from:to].
func without[T any](items []T, from, to int) []T {
	rest := make([]T, 0, len(items)-(to-from))
	return append(append(rest, items[:from]...), items[to:]...)
}
