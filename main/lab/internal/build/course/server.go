package course

import (
	"bytes"
	"cmp"
	"os"
	"path"
	"path/filepath"
	"text/template"
)

// host is the package that runs a server of the repository as a process.
const host = "/main/internal/kvhost"

// hook is a generated package through which the copied Persister calls host. The copy can't import
// host itself, which is internal.
const hook = "labhook"

// OpenStore is [Open] for the key/value store on Raft. It also accepts a module from lab new.
func OpenStore(dir string) (*Repo, error) {
	abs, err := filepath.Abs(dir)
	if err == nil && ModulePath(abs) != "" && declares(parse(sources(abs)), "StartKVServer") {
		return OpenAt(abs, "")
	}
	return Open(dir)
}

// storeDir returns the directory of the key/value store on Raft, "" if there is none.
func (r *Repo) storeDir() string {
	if declares(parse(sources(r.dir)), "StartKVServer") {
		return r.dir
	}
	if r.HasTester() {
		return cmp.Or(r.Dir("kvraft1"), r.Dir("kvraft"))
	}
	return r.Dir("kvraft")
}

// StoreTesters returns the testers that may fit the store, the best first.
func (r *Repo) StoreTesters() []Tester { return r.Testers("kvraft1") }

// WriteServer writes a module into dir whose main package runs a server of the repository's store
// as a real process. It returns the file for go build -overlay, or "".
func (r *Repo) WriteServer(dir string, kit Kit) (overlay string, err error) {
	store := r.storeDir()
	if store == "" {
		return "", missing("%s has no key/value store on Raft: no package kvraft or kvraft1", r)
	}
	w := &writer{repo: r, dir: dir, kit: kit, hosted: true, done: map[string]*source{},
		daemons: map[string]bool{}}
	pkg, err := w.copy(store)
	if err != nil {
		return "", err
	}
	if at, ok := pkg.stubs()["Get"]; ok && !pkg.ownHandler("Get") {
		return "", missing("the store is not written yet: %v: Get does nothing", at)
	}
	if kit.Tester == TheirTypes {
		if overlay, err = w.theirTypes(); err != nil {
			return "", err
		}
	}
	if err := w.module(); err != nil {
		return "", err
	}
	hookDir := filepath.Join(dir, theirs, hook)
	if err := os.MkdirAll(hookDir, 0o755); err != nil {
		return "", err
	}
	if err := os.WriteFile(filepath.Join(hookDir, "hook.go"),
		[]byte("package hook\n\nvar Saved = func(persister any) {}\n"+
			"var Saving = func(persister any) func() { return func() {} }\n"), 0o644); err != nil {
		return "", err
	}
	var b bytes.Buffer
	if err := serverFile.Execute(&b, map[string]any{"Kit": kit.Path, "Host": kit.Path + host,
		"Store": path.Join(theirs, filepath.ToSlash(w.rel(store))), "Newer": w.newer,
		"Daemon": r.Daemons(), "Hook": w.savedPackage()}); err != nil {
		return "", err
	}
	return overlay, os.WriteFile(filepath.Join(dir, "main.go"), b.Bytes(), 0o644)
}

// real reports whether the copy runs in real time, and so needs no stand-ins.
func (w *writer) real() bool {
	return w.hosted || (w.lab.name == "mr" && (w.kit.Processes || w.own))
}

// modulePath returns the path of the temporary module. A server's module lies below main, so that
// it may import the internal package host.
func (w *writer) modulePath() string {
	if w.hosted {
		return w.kit.Path + "/main/hosted"
	}
	return module
}

// savedPackage returns the package whose function Saved the copied Persister calls.
func (w *writer) savedPackage() string {
	if w.hosted {
		return theirs + "/" + hook
	}
	return w.kit.Path + "/raft/rafttest/adapt"
}

var serverFile = template.Must(template.New("").Parse(`package main

import (
	"{{.Host}}"
	hook "{{.Hook}}"
	kvraft "{{.Store}}"
{{- if .Newer}}
	tester "6.5840/tester1"
	"{{.Kit}}/labrpc"
{{- end}}
)

func init() { hook.Saved, hook.Saving = kvhost.Saved, kvhost.Saving }
{{if .Newer}}
func start(ends []*labrpc.ClientEnd, me int, persister *tester.Persister, limit int) (all []any) {
	start := {{if .Daemon}}tester.FstartDaemon(kvraft.NewServer).Replica
		{{- else}}kvraft.StartKVServer{{end}}
	for _, service := range start(ends, tester.GRP0, me, persister, limit) {
		all = append(all, service)
	}
	return all
}

func clerk(ends []*labrpc.ClientEnd) kvhost.Clerk {
	var names []string
	byName := map[string]*labrpc.ClientEnd{}
	for i, end := range ends {
		names = append(names, tester.ServerName(tester.GRP0, i))
		byName[names[i]] = end
	}
	dial := func(name string) *labrpc.ClientEnd { return byName[name] }
	ck := kvraft.MakeClerk(tester.NewClnt(dial), names)
	return kvhost.Versioned(ck.Get, ck.Put)
}

func main() { kvhost.Main(kvhost.Code{Start: start, Clerk: clerk, Versions: true}) }
{{else}}
func main() { kvhost.Main(kvhost.Course(kvraft.StartKVServer, kvraft.MakeClerk)) }
{{end}}`))
