package rsm

import (
	"cmp"

	"github.com/tidwall/btree"
)

// ordered is a map whose keys are in order. Its zero value is empty. All kinds of values share one
// type of B-tree, so that a package that uses [Sessions] need not compile the tree's code again.
type ordered[V any] struct{ tree tree }

type tree interface {
	Len() int
	Get(key int64) (any, bool)
	Max() (int64, any, bool)
	Ascend(from int64, yield func(int64, any) bool)
	Set(key int64, value any) (any, bool)
	Load(key int64, value any) (any, bool)
	Delete(key int64) (any, bool)
	PopMin() (int64, any, bool)
}

// copyOf returns a copy of a tree, in constant time. That of nil is an empty tree.
//
//go:noinline
func copyOf(t tree) tree {
	if t == nil {
		return new(btree.Map[int64, any])
	}
	return t.(*btree.Map[int64, any]).Copy()
}

var emptyTree = copyOf(nil)

func (m ordered[V]) all() tree                  { return cmp.Or(m.tree, emptyTree) }
func (m ordered[V]) Len() int                   { return m.all().Len() }
func (m ordered[V]) Copy() ordered[V]           { return ordered[V]{copyOf(m.tree)} }
func (m ordered[V]) Get(key int64) (V, bool)    { return typed[V](m.all().Get(key)) }
func (m ordered[V]) Delete(key int64) (V, bool) { return typed[V](m.all().Delete(key)) }
func (m ordered[V]) Max() (int64, V, bool)      { return typedPair[V](m.all().Max()) }
func (m ordered[V]) PopMin() (int64, V, bool)   { return typedPair[V](m.all().PopMin()) }

func (m ordered[V]) Ascend(from int64, yield func(int64, V) bool) {
	m.all().Ascend(from, func(key int64, value any) bool { return yield(key, value.(V)) })
}

func (m *ordered[V]) Set(key int64, value V) {
	if m.tree == nil {
		m.tree = copyOf(nil)
	}
	m.tree.Set(key, value)
}

// Append is Set, but faster if key is the greatest.
func (m *ordered[V]) Append(key int64, value V) {
	if m.tree == nil {
		m.tree = copyOf(nil)
	}
	m.tree.Load(key, value)
}

func typed[V any](value any, found bool) (V, bool) {
	v, _ := value.(V)
	return v, found
}

func typedPair[V any](key int64, value any, found bool) (int64, V, bool) {
	v, _ := value.(V)
	return key, v, found
}
