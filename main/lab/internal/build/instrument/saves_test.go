package instrument

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const plainPersister = `package raft
import ("bytes"; "sync")
type Raft struct { mu sync.Mutex; disk *Persister; state []byte }
type Persister struct { mu sync.Mutex; state, snap []byte; tail bytes.Buffer; uses int
	files map[int][]byte; box *box }
type box struct { b []byte }
func (p *Persister) ReadRaftState() []byte { p.mu.Lock(); defer p.mu.Unlock(); return p.state }
func (p *Persister) ReadSnapshot() []byte { p.mu.Lock(); defer p.mu.Unlock(); return p.whole() }
func (p *Persister) whole() []byte { return join(p.snap, p.tail.Bytes(), p.files[0], p.box.b) }
func (p *Persister) Save(a, b []byte) { p.mu.Lock(); p.state, p.snap = a, b; p.mu.Unlock() }
`

func withPersister(source string) map[string][]byte {
	return map[string][]byte{"a.go": []byte(plainPersister),
		"b.go": []byte("package raft\n" + source)}
}

// The sources have what must be added in «».
func TestEveryWriteToAPersisterIsTold(t *testing.T) {
	const method, told = "\nfunc (p *Persister) ", "{« defer Saved(p); »"
	const compared = "{« defer labadapt.Saving(p)(); »"
	const lock = " p.mu.Lock(); defer p.mu.Unlock(); "
	for name, source := range map[string]string{
		"another name":      method + "Store() " + told + lock + "p.state = nil }",
		"no lock":           method + "store() " + told + " p.state = nil }",
		"a wrapper":         method + "SaveAll() { p.Save(nil, nil) }",
		"a reader":          method + "SavedBytes() int {" + lock + "return len(p.state) }",
		"a doubtful reader": method + "Size() int " + compared + " return p.tail.Len() }",
		"an unseen write":   method + "Put() " + compared + " os.WriteFile(name, nil, 0) }",
		"an unseen save":    method + "SaveTo(name string) " + compared + " os.Remove(name) }",
		"two halves": method + "Put() " + told + " p.One(); p.two() }" +
			method + "One() {" + lock + "p.state = nil }" +
			method + "two() {" + lock + "p.snap = nil }",
		"a returned method": method + "lock() func() { p.mu.Lock(); return p.mu.Unlock }" +
			method + "Put() " + told + " defer p.lock()(); p.state = nil }",
		"a reader with an argument": method + "SavedMore(n int) bool { return len(p.state) > n }",
		"a returned unlock": method + "lock() func() { p.mu.Lock(); return unlocker(p) }" +
			method + "Put() " + told + " defer p.lock()(); p.state = nil }",
		"no constructor": "func put(p *Persister) *Persister { p.state = nil; return p }" +
			method + "Put() " + told + lock + "put(p) }",
		"a constructor": "func New() *Persister { p := new(Persister); p.box = nil; return p }" +
			method + "Copy() any " + compared + lock + "return New() }\nfunc f() { _ = New() }",
		"an alias": method + "Put() " + told + " s := p.box; s.b = nil }",
		"an argument": method + "Put() " + told + " Put(p.files) }\n" +
			"func Put(m map[int][]byte) { m[0] = nil }",
		"an inner method": "func (b *box) Set() { b.b = nil }" +
			method + "Put() " + told + " p.box.Set() }",
		"a closure": method + "Later() func() { return func() { p.state = nil«; Saved(p)» } }",
		"an alias that is read": method + "slot() *box { return p.box }\n" +
			"func f(p *Persister) int { s := p.slot(); log.Print(s); return len(s.b) }",
		"an alias under the lock": "func f(p *Persister) { m := p.files; p.mu.Lock(); " +
			"m[0] = nil; p.mu.Unlock()«; Saved(p)» }",
		"a transaction": method + "Begin() { p.mu.Lock(); p.uses++ }" +
			method + "Set() { p.state = nil }" + method + "End() { p.mu.Unlock() }\n" +
			"func f(p *Persister) { p.Begin(); p.Set(); p.End()«; Saved(p)» }",
		"a copy":     method + "Copy(c *Persister) any " + compared + " c.state = nil; return c }",
		"in place":   method + "Patch(b []byte) " + told + " copy(p.state[1:], b) }",
		"a buffer":   method + "Drop() " + told + " p.tail.Reset() }",
		"an address": method + "Set() " + told + " set(&p.snap) }",
		"helpers under the lock": method + "Put() " + told + lock + "p.SaveLocked() }" +
			method + "SaveLocked() { put(p) }\nfunc put(p *Persister) { p.snap = nil; put(p) }",
		"a wrapped lock": method + "Put() " + told + " p.with(func() { p.put() }) }" +
			method + "with(f func()) {" + lock + "f() }" + method + "put() { p.snap = nil }",
		"a helper without the lock": method + "Put() " + told + lock + "p.put() }" +
			method + "put() { p.snap = nil }\nfunc (r *Raft) f() { r.disk.put()«; Saved(r.disk)» }",
		"fields": "func (r *Raft) f() { r.mu.Lock(); r.disk.state = nil; " +
			"r.disk.snap = nil«; Saved(r.disk)»; r.state = nil; r.mu.Unlock() }",
		"fields under the lock": "func (r *Raft) f() { d := r.disk; d.mu.Lock(); " +
			"d.state = nil; d.mu.Unlock()«; Saved(d)»; send() }",
		"a deferred unlock": "func f(p *Persister) { p.mu.Lock(); «defer Saved(p); »" +
			"defer func() { p.mu.Unlock() }(); p.state = nil }",
		"a read under the lock": "func f(p *Persister) {" + lock + "use(p.state) }",
		"the whole":             "func f(p *Persister) { *p = Persister{}«; Saved(p)» }",
		"embedded": "type R struct { mu M; *Persister }\n" +
			"func (r *R) f() { r.mu.Lock(); r.snap = nil«; Saved(r.Persister)»; r.mu.Unlock() }",
	} {
		t.Run(name, func(t *testing.T) {
			sources := withPersister(regexp.MustCompile("«.*?»").ReplaceAllString(source, ""))
			require.Contains(t, string(HookSaves(sources, "hook")["a.go"]), "TellsSaved")
			_, got, _ := strings.Cut(string(sources["b.go"]), "\n")
			want := strings.NewReplacer("«", "", "»", "", "Saved(", "labadapt.Saved(")
			require.Equal(t, want.Replace(source), got)
			require.Empty(t, HookSaves(sources, "hook"), "a second time")
		})
	}
}

func TestPersisterWithHiddenWritesIsLeftAlone(t *testing.T) {
	for _, source := range []string{"func (r *Raft) f() { to := &r.disk.state; *to = nil }",
		"func (p *Persister) slot() *[]byte { return &p.state }\n" +
			"func f(p *Persister) { *p.slot() = nil }",
		"func f(p *Persister) { var m = p.files; m[0] = nil }",
		"func f(p *Persister) { put(p.box) }\nfunc put(b *box) { b.b = nil }",
		"func f(p *Persister) { e := gob.NewEncoder(&p.tail); e.Encode(1) }",
		"func (p Persister) Put() { p.box.b = nil }",
		"func (p *Persister) with(f func()) { p.mu.Lock(); f(); p.mu.Unlock() }\n" +
			"func (p *Persister) Do(f func()) { p.with(f) }\n" +
			"func f(p *Persister) { p.Do(func() { p.state = nil }) }",
		"func f(p *Persister) { mu := p.box; mu.Lock(); p.state = nil; mu.Unlock() }",
		"func (p *Persister) With(f func()) { p.mu.Lock(); f(); p.mu.Unlock() }\n" +
			"func f(p *Persister) { p.With(func() { p.state = nil }) }",
		"func f(p *Persister) { mu := &p.mu; mu.Lock(); p.state = nil; mu.Unlock() }",
		"func (p *Persister) lock() func() { p.mu.Lock(); return p.mu.Unlock }\n" +
			"func f(p *Persister) { defer p.lock()(); p.state = nil }",
		"func f(p *Persister) { p.mu.Lock(); p.mu.Unlock(); p.state = nil; " +
			"if rare { p.mu.Lock(); p.mu.Unlock() } }",
		"func (p *Persister) Put() { p.put() }\nfunc (p *Persister) put() { p.state = nil }\n" +
			"func f(d interface{ put() }) { d.put() }",
	} {
		t.Run("", func(t *testing.T) {
			require.Zero(t, len(HookSaves(withPersister(source), "hook")), source)
		})
	}
}

func TestSaveIsToldWhereverTheReadersAre(t *testing.T) {
	const save = "\nfunc (p *Persister) Save(a, b []byte) { p.Set(a, b) }"
	for _, source := range []string{
		strings.ReplaceAll(plainPersister, "*Persister) Read", "Persister) Read"),
		"package raft\ntype Persister struct{ disk.Memory }" + save,
		strings.ReplaceAll(plainPersister, "Persister", "inner") +
			"type Persister struct{ inner }" + save,
	} {
		source = strings.Replace(source, "inner) Save", "inner) Set", 1)
		got := HookSaves(map[string][]byte{"a.go": []byte(source)}, "hook")["a.go"]
		require.Contains(t, string(got), "Save(a, b []byte) { defer labadapt.Saved(p)", source)
	}
}

func TestExportedFieldIsFollowedUnlessAnotherPackageWritesIt(t *testing.T) {
	exported := []byte(strings.ReplaceAll(plainPersister, "snap", "Snap"))
	other := filepath.Join(t.TempDir(), "kv.go")
	for use, followed := range map[string]bool{"args.Snap = d.Snap": true,
		"d.Snap = nil": false, "e := d; set(&e.Snap)": false} {
		text := "package kv\nfunc f(d *raft.Persister) { " + use + " }"
		require.NoError(t, os.WriteFile(other, []byte(text), 0o644))
		changed := HookSaves(map[string][]byte{"a.go": exported}, "hook", other)
		require.Equal(t, followed, len(changed) > 0, use)
	}
}
