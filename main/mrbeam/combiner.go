package main

import (
	"iter"
	"maps"
	"slices"
	"strings"
)

// maxHeld is how many values a combiner buffers before it combines them.
const maxHeld = 1 << 18

// combiner buffers what Map emits, to reduce the number of values that are shuffled. Beam's own
// combiners don't get the key, which Combine needs.
type combiner struct {
	combine func(key string, values iter.Seq[string]) string
	values  map[string]*[]string
	n       int // buffered values
}

func newCombiner(combine func(string, iter.Seq[string]) string) *combiner {
	return &combiner{combine: combine, values: map[string]*[]string{}}
}

// add adds a pair. It emits buffered pairs when there are too many.
func (c *combiner) add(key, value string, emit func(key, value []byte)) {
	values, ok := c.values[key]
	if !ok {
		values = new([]string)
		c.values[strings.Clone(key)] = values // a substring would keep the whole file in memory
	}
	*values = append(*values, strings.Clone(value))
	c.n++
	if c.n < maxHeld {
		return
	}
	c.n = len(c.values)
	if c.n > maxHeld/2 { // too many keys to gain anything
		c.flush(emit)
		return
	}
	for key, values := range c.values {
		*values = append((*values)[:0], c.merge(key, *values))
	}
}

// flush emits all buffered pairs, sorted by key.
func (c *combiner) flush(emit func(key, value []byte)) {
	for _, key := range slices.Sorted(maps.Keys(c.values)) {
		emit([]byte(key), []byte(c.merge(key, *c.values[key])))
	}
	clear(c.values)
	c.n = 0
}

// merge merges the values of a key.
func (c *combiner) merge(key string, values []string) string {
	if len(values) == 1 {
		return values[0]
	}
	return c.combine(key, slices.Values(values))
}
