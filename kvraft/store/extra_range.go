package store

import (
	"context"
	"sort"
)

// Query selects the pairs whose keys are not less than From and less than To.
type Query struct {
	From, To   string // an empty To is greater than all keys
	Limit      int    // the maximum number of pairs, if positive
	Descending bool   // start with the greatest key
	KeysOnly   bool   // leave the values empty
	CountOnly  bool   // return no pairs
}

// Range returns the pairs that a query selects and the number of keys between its bounds, both as
// of a single instant. Like Scan, it returns no more pairs than fit into MaxValue bytes. A sharded
// store treats it as a scan of the prefix that all keys between the bounds share.
func (c Client) Range(ctx context.Context, q Query) (pairs []Pair, count int, err error) {
	if q.To != "" && q.To <= q.From {
		return nil, 0, nil
	}
	r, err := c.do(ctx, rangeOp(q))
	return r.Pairs, r.count(), err
}

// prefix returns the longest prefix of From that all keys between the bounds share.
func (q Query) prefix() string {
	n := 0
	for n < min(len(q.From), len(q.To)) && q.From[n] == q.To[n] {
		n++
	}
	// If To is the successor of From[:n+1], as "ac" is of "ab", all keys share that byte, too.
	adjacent := n < len(q.From) && len(q.To) == n+1 && q.To[n] == q.From[n]+1
	if adjacent {
		n++
	}
	if adjacent || q.To == "" {
		for n < len(q.From) && q.From[n] == 0xff { // no byte is greater
			n++
		}
	}
	return q.From[:min(n, MaxKey)]
}

// readRange executes a Range. Its cost depends on the number of pairs that it returns, and not on
// the number of keys between the bounds.
func (m *Map) readRange(q Query) Result {
	first, end := m.rank(q.From), m.pairs().Len()
	if q.To != "" {
		end = m.rank(q.To)
	}
	n := max(end-first, 0)
	r := rangeResult(n)
	if n == 0 || q.CountOnly {
		return r
	}
	if q.Limit > 0 {
		n = min(n, q.Limit)
	}
	walk := m.pairs().Ascend
	if q.Descending {
		walk, first = m.pairs().Descend, end-1
	}
	start, _, _ := m.pairs().GetAt(first)
	size := 0
	walk(start, func(key string, v versioned) bool {
		p := Pair{key, v.value, v.version}
		if q.KeysOnly {
			p.Value = ""
		}
		size += p.Size()
		if size > MaxValue && len(r.Pairs) > 0 {
			return false
		}
		r.Pairs = append(r.Pairs, p)
		return len(r.Pairs) < n
	})
	return r
}

// rank returns the number of keys that are less than key.
func (m *Map) rank(key string) int {
	return sort.Search(m.pairs().Len(), func(i int) bool {
		k, _, _ := m.pairs().GetAt(i)
		return k >= key
	})
}

// The options of a Query, as bits of Op.Version.
const (
	descending = 1 << iota
	keysOnly
	countOnly
)

// rangeOp encodes a query as an Op. The layouts of Op and Result are fixed, since both are stored
// on disks. So a Range borrows Op.Value and Op.Version, and returns its count in Result.Version.
func rangeOp(q Query) Op {
	var options int64
	if q.Descending {
		options |= descending
	}
	if q.KeysOnly {
		options |= keysOnly
	}
	if q.CountOnly {
		options |= countOnly
	}
	return Op{Kind: Range, Key: q.prefix(), From: q.From, Value: q.To, Limit: q.Limit,
		Version: options}
}

// query decodes an Op that rangeOp has made.
func (o *Op) query() Query {
	options := o.Version
	return Query{From: o.From, To: o.Value, Limit: o.Limit, Descending: options&descending != 0,
		KeysOnly: options&keysOnly != 0, CountOnly: options&countOnly != 0}
}

// rangeResult returns the Result, still without pairs, of a Range over count keys.
func rangeResult(count int) Result { return Result{Err: OK, Version: int64(count)} }

// count returns the number of keys between the bounds of a Range.
func (r *Result) count() int { return int(r.Version) }
