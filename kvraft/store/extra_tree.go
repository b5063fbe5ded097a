package store

import "github.com/tidwall/btree"

// tree is a B-tree of pairs. With a field of the generic type itself, each package that uses a Map
// would compile the tree's code again.
type tree interface {
	Len() int
	Get(key string) (versioned, bool)
	GetAt(index int) (string, versioned, bool)
	Max() (string, versioned, bool)
	Ascend(from string, yield func(string, versioned) bool)
	Descend(from string, yield func(string, versioned) bool)
	ScanMut(yield func(string, versioned) bool)
	Set(key string, v versioned) (old versioned, replaced bool)
	Load(key string, v versioned) (old versioned, replaced bool)
	Delete(key string) (versioned, bool)
}

// copyOf returns a copy of a tree, in constant time. That of nil is an empty tree.
//
//go:noinline
func copyOf(t tree) tree {
	if t == nil {
		return new(btree.Map[string, versioned])
	}
	return t.(*btree.Map[string, versioned]).Copy()
}

var noPairs = copyOf(nil)

// pairs returns the map's pairs, to be read.
func (m *Map) pairs() tree {
	if m.tree == nil {
		return noPairs
	}
	return m.tree
}

// release notes that the map no longer needs n bytes, which the tree may still keep alive: the
// halves of a split node share an array, and a half that moves out leaves its old pairs there. So
// release sweeps the tree, by copying each node, once that may free more memory than it copies.
func (m *Map) release(n int) {
	const slot = 64 // approximate bytes of a pair in a node
	if !m.grown {   // no node has split
		return
	}
	if m.released += n; m.released > m.size/8+slot*m.tree.Len() {
		m.tree, m.grown, m.released = copyOf(m.tree), false, 0
		m.tree.ScanMut(func(string, versioned) bool { return true })
	}
}

// writable returns the map's pairs, to be changed.
func (m *Map) writable() tree {
	if m.tree == nil {
		m.tree = copyOf(nil)
	}
	return m.tree
}
