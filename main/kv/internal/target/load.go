package target

import (
	"context"
	"fmt"
	"sync"
	"time"

	"6.824/kvraft/kvtest"
	"6.824/main/internal/torture"
)

const (
	clients = 8 // every other client uses etcd's API
	hotKeys = 3 // that they compete for
	// A hot key makes way for a new one after so many operations, or so many writes without an
	// answer. The time that the check needs grows exponentially with the latter.
	mostUses, mostUnknown = 300, 3
)

// keys are those that the clients have used.
type keys struct {
	mu  sync.Mutex
	hot [hotKeys]*key
	all []*key
}

type key struct {
	name          string
	uses, unknown int
	once          string // the acknowledged value of a key that is written only once
}

// fresh returns a new key. The caller holds mu.
func (ks *keys) fresh() *key {
	k := &key{name: fmt.Sprint("k", len(ks.all))}
	ks.all = append(ks.all, k)
	return k
}

// use returns the i-th hot key, or one for a single write if there is no such.
func (ks *keys) use(i int) *key {
	ks.mu.Lock()
	defer ks.mu.Unlock()
	if i >= hotKeys {
		return ks.fresh()
	}
	if k := ks.hot[i]; k == nil || k.uses >= mostUses || k.unknown >= mostUnknown {
		ks.hot[i] = ks.fresh()
	}
	ks.hot[i].uses++
	return ks.hot[i]
}

// Work implements [torture.System].
func (s *Store) Work(ctx context.Context) {
	var all sync.WaitGroup
	defer all.Wait()
	all.Go(func() { s.watch(ctx) })
	if s.groups > 0 {
		all.Go(func() { s.moves = s.moveShards(ctx) })
	}
	for id := 0; id < clients; id += 2 {
		etcd, err := foreign(ctx, s.endpoints)
		if err != nil {
			s.run.Fail("etcd's client works", "%v", err)
			return
		}
		ours := native(s.admin.NewStore())
		all.Go(func() { s.load(ctx, id, ours, "append") })
		all.Go(func() { s.load(ctx, id+1, etcd, "put") })
	}
}

// load makes a client do random operations, mostly reads and its favorite write, until ctx ends.
func (s *Store) load(ctx context.Context, id int, c client, favorite string) {
	rand := s.run.Rand(id)
	kinds := []string{"get", "get", "get", "get", favorite, favorite,
		"put", "putif", "putif", "delete"}
	var last kvtest.Op // the key that it has seen last, with its version
	for n := 0; torture.Sleep(ctx, time.Duration(rand.IntN(20))*time.Millisecond); n++ {
		op, i := kvtest.Op{Kind: kinds[rand.IntN(len(kinds))]}, rand.IntN(hotKeys)
		if rand.IntN(20) == 0 {
			op.Kind, i = "put", hotKeys
		}
		k := s.keys.use(i)
		op.Key, op.Value = k.name, fmt.Sprintf("(%d.%d)", id, n)
		switch op.Kind {
		case "get":
			op.Value, op.Rich = "", true
		case "delete":
			op.Value, op.Version, op.Rich = "", -1, true
		case "putif":
			if op.Rich = true; last.Key == op.Key {
				op.Version = last.Version
			}
		}
		answer, err := s.do(ctx, id, c, op)
		if answer.Version > 0 {
			last = kvtest.Op{Key: op.Key, Version: answer.Version}
		}
		if op.ReadOnly() {
			continue
		}
		s.keys.mu.Lock()
		if err != nil {
			k.unknown++
		} else if s.run.Progress(); i == hotKeys {
			k.once = op.Value
		}
		s.keys.mu.Unlock()
	}
}

// do does an operation, and records it.
func (s *Store) do(ctx context.Context, id int, c client, op kvtest.Op) (kvtest.Answer, error) {
	ctx, cancel := context.WithTimeout(ctx, attempt)
	defer cancel()
	done := s.run.Invoke(id, op)
	answer, err := c(ctx, op)
	if err != nil {
		done(nil)
		return kvtest.Answer{}, err
	}
	done(answer)
	s.answered[id%2].Add(1)
	return answer, nil
}
