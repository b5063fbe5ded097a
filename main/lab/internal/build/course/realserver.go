package course

import (
	"path/filepath"
	"text/template"
)

// This file generates a program that runs a student's Raft-based key/value store as a real server,
// outside the simulator.

const (
	// kvHostPackage provides the server's network and disk. The path is relative to the library's
	// module path.
	kvHostPackage = "/main/internal/kvhost"

	// serverHookPackage is a generated package through which the student's Persister (the course's
	// in-memory disk) notifies kvhost of each save. The student's code can't import kvhost
	// directly, because kvhost is internal.
	serverHookPackage = copyModule + "/labhook"
)

// serverHookSource is the source of serverHookPackage. The generated program sets the variables.
const serverHookSource = `package hook

var Saved = func(persister any) {}
var Saving = func(persister any) func() { return func() {} }
`

// OpenStore is like [Open], but also accepts a module whose root package is a key/value store,
// such as "lab new" creates.
func OpenStore(dir string) (*Repo, error) {
	abs, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	if ModulePath(abs) != "" && isStorePackage(abs) {
		return OpenAt(abs, "")
	}
	return Open(dir)
}

func isStorePackage(dir string) bool { return declaresFunc(parseDir(dir), "StartKVServer") }

// storeDir returns the directory of the key/value store, or "" if there is none.
func (r *Repo) storeDir() string {
	if isStorePackage(r.dir) {
		return r.dir
	}
	if dir := r.Dir("kvraft1"); dir != "" && r.HasTester() {
		return dir
	}
	return r.Dir("kvraft")
}

// StoreTesters returns the versions of the course's test harness with which the store may compile.
// Callers try each in turn as the [Kit.Tester] of [Repo.WriteServer].
func (r *Repo) StoreTesters() []Tester { return r.Testers("kvraft1") }

// WriteServer generates a module in outDir whose main package runs one server of the repository's
// key/value store. It returns the file to pass to "go build -overlay", or "" if none is needed.
func (r *Repo) WriteServer(outDir string, kit Kit) (overlayFile string, err error) {
	storeDir := r.storeDir()
	if storeDir == "" {
		return "", missingf("%s has no key/value store on Raft: no package kvraft or kvraft1", r)
	}

	writer := newModuleWriter(r, kit, outDir)
	writer.isRealServer = true
	store, err := writer.copyPackage(storeDir)
	if err != nil {
		return "", err
	}
	if position, isStub := store.stubs()["Get"]; isStub && !store.hasAlternativeHandler("Get") {
		return "", missingf("the store is not written yet: %v: Get does nothing", position)
	}
	overlayFile, err = writer.finishModule()
	if err != nil {
		return "", err
	}

	hookFile := filepath.Join(outDir, serverHookPackage, "hook.go")
	if err := writeFile(hookFile, []byte(serverHookSource)); err != nil {
		return "", err
	}
	err = writeTemplate(filepath.Join(outDir, "main.go"), serverMainTemplate, serverMainData{
		LibraryModule: kit.ModulePath,
		HostImport:    kit.ModulePath + kvHostPackage,
		HookImport:    serverHookPackage,
		StoreImport:   writer.importPathOfCopy(storeDir),
		Since2025:     writer.imports.usesNestedModule,
		Since2026:     r.UsesDaemons(),
	})
	return overlayFile, err
}

// serverMainData is the input of [serverMainTemplate].
type serverMainData struct {
	LibraryModule string
	HostImport    string
	HookImport    string
	StoreImport   string
	Since2025     bool // whether the store has the API of 2025 or later
	Since2026     bool // whether the store has the API of 2026 or later
}

// serverMainTemplate generates the server's main package.
var serverMainTemplate = template.Must(template.New("").Parse(`package main

import (
	"{{.HostImport}}"
	hook "{{.HookImport}}"
	kvraft "{{.StoreImport}}"
{{- if .Since2025}}
	tester "6.5840/tester1"
	"{{.LibraryModule}}/labrpc"
{{- end}}
)

func init() { hook.Saved, hook.Saving = kvhost.Saved, kvhost.Saving }
{{if .Since2025}}
func start(ends []*labrpc.ClientEnd, me int, persister *tester.Persister, limit int) (all []any) {
{{- if .Since2026}}
	start := tester.FstartDaemon(kvraft.NewServer).Replica
{{- else}}
	start := kvraft.StartKVServer
{{- end}}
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
