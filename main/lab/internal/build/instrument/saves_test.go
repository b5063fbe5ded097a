package instrument

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const plainPersister = `package raft
import ("bytes"; "sync")
type Raft struct { mu sync.Mutex; disk *Persister; state []byte }
type Persister struct { mu sync.Mutex; state, snap []byte; tail bytes.Buffer; uses int }
func (p *Persister) ReadRaftState() []byte { p.mu.Lock(); defer p.mu.Unlock(); return p.state }
func (p *Persister) ReadSnapshot() []byte { p.mu.Lock(); defer p.mu.Unlock(); return p.whole() }
func (p *Persister) whole() []byte { return append(p.snap, p.tail.Bytes()...) }
func (p *Persister) Save(a, b []byte) { p.mu.Lock(); p.state, p.snap = a, b; p.mu.Unlock() }
`

func withPersister(source string) map[string][]byte {
	return map[string][]byte{"a.go": []byte(plainPersister),
		"b.go": []byte("package raft\n" + source)}
}

// The sources have what must be added in «».
func TestEveryWriteToAPersisterIsTold(t *testing.T) {
	const method, told = "\nfunc (p *Persister) ", "{« defer Saved(p); »"
	const lock = " p.mu.Lock(); defer p.mu.Unlock(); "
	for name, source := range map[string]string{
		"another name": method + "Store() " + told + lock + "p.state = nil }",
		"no lock":      method + "store() " + told + " p.state = nil }",
		"a wrapper":    method + "SaveAll() { p.Save(nil, nil) }",
		"a reader":     method + "SavedBytes() int {" + lock + "p.uses++; return p.tail.Len() }",
		"a copy":       method + "Copy() {" + lock + "c := new(Persister); c.state = p.state }",
		"in place":     method + "Patch(b []byte) " + told + " copy(p.state[1:], b) }",
		"a buffer":     method + "Drop() " + told + " p.tail.Reset() }",
		"an address":   method + "Set() " + told + " set(&p.snap) }",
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
			require.Contains(t, string(TellSaves(sources, "hook")["a.go"]), "TellsSaved")
			_, got, _ := strings.Cut(string(sources["b.go"]), "\n")
			want := strings.NewReplacer("«", "", "»", "", "Saved(", "labadapt.Saved(")
			require.Equal(t, want.Replace(source), got)
			require.Empty(t, TellSaves(sources, "hook"), "a second time")
		})
	}
}

func TestPersisterWithHiddenWritesIsLeftAlone(t *testing.T) {
	for _, source := range []string{"func (r *Raft) f() { to := &r.disk.state; *to = nil }",
		"func (p *Persister) slot() *[]byte { return &p.state }"} {
		require.Empty(t, TellSaves(withPersister(source), "hook"), source)
	}
	exported := strings.ReplaceAll(plainPersister, "snap", "Snap")
	require.Empty(t, TellSaves(map[string][]byte{"a.go": []byte(exported)}, "hook"))
}
