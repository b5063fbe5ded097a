package cluster

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"6.824/labrpc"
	"6.824/labrpc/tcp"
	"6.824/main/internal/kvproto"
)

// Book is what a process knows of the addresses of a cluster's servers, with its connections to
// them. It only grows. Raft alone decides who is a member, so a wrong entry costs no more than a
// connection. A Book is safe for concurrent use.
type Book struct {
	// Admit, if not nil, sees each answer that Status gets, and reports whether it is from this
	// cluster. It must be set before the first use.
	Admit func(*kvproto.Description) bool

	node    *tcp.Node
	edition atomic.Int64

	mu      sync.Mutex
	entries kvproto.Entries // immutable
	ends    map[string]*labrpc.ClientEnd
}

// NewBook returns a book whose connections are node's.
func NewBook(node *tcp.Node, entries kvproto.Entries) *Book {
	return &Book{node: node, entries: entries, ends: map[string]*labrpc.ClientEnd{}}
}

// Entries returns all entries. The caller must not modify them.
func (b *Book) Entries() kvproto.Entries {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.entries
}

// Set replaces all entries.
func (b *Book) Set(entries kvproto.Entries) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.entries = entries
	b.edition.Add(1)
}

// add merges entries into the book.
func (b *Book) add(entries kvproto.Entries) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.entries = Merge(b.entries, entries)
	b.edition.Add(1)
}

// Edition returns a number that grows whenever the entries may have changed.
func (b *Book) Edition() int64 { return b.edition.Load() }

// Merge returns the later of the two entries for each server.
func Merge(ours, theirs kvproto.Entries) kvproto.Entries {
	merged := kvproto.Entries{}
	maps.Copy(merged, ours)
	for name, their := range theirs {
		if _, err := kvproto.ParseName(name); err != nil {
			continue
		}
		entry, known := merged[name]
		removed := entry.Removed || their.Removed
		if !known || their.Version > entry.Version {
			entry = their
		}
		entry.Removed = removed
		merged[name] = entry
	}
	return merged
}

// End returns the end for calls to a server. They fail until the book has its address.
func (b *Book) End(name string) *labrpc.ClientEnd {
	b.mu.Lock()
	end := b.ends[name]
	b.mu.Unlock()
	if end != nil {
		return end
	}
	end = b.node.DialFunc(name, func() string { return b.Entries()[name].Addr })
	b.mu.Lock()
	first := b.ends[name]
	if first == nil {
		b.ends[name] = end
	}
	b.mu.Unlock()
	if first != nil {
		b.node.Hangup(end)
		return first
	}
	return end
}

// Dial returns End for the servers of a group, by their IDs.
func (b *Book) Dial(group int) func(id int) *labrpc.ClientEnd {
	return func(id int) *labrpc.ClientEnd {
		return b.End(kvproto.Name{Group: group, ID: id}.String())
	}
}

// Names returns the servers that are not known to be removed, in order.
func (b *Book) Names() (names []kvproto.Name) {
	for text, entry := range b.Entries() {
		if name, err := kvproto.ParseName(text); err == nil && !entry.Removed {
			names = append(names, name)
		}
	}
	slices.SortFunc(names, kvproto.Name.Compare)
	return names
}

// IDs returns the IDs of those of Names that are in a group.
func (b *Book) IDs(group int) (ids []int) {
	for _, name := range b.Names() {
		if name.Group == group {
			ids = append(ids, name.ID)
		}
	}
	return ids
}

// Ends returns the ends to those of Names that are in a group.
func (b *Book) Ends(group int) (ends []*labrpc.ClientEnd) {
	dial := b.Dial(group)
	for _, id := range b.IDs(group) {
		ends = append(ends, dial(id))
	}
	return ends
}
