package course

import (
	"go/ast"
	"slices"
	"strings"
)

// The course changed the API of the shard controller in the lab shardkv1 several times in March
// 2025. This file adapts controllers with those early APIs to the final API, which the suite uses.

// A legacyController lists the ways in which a controller deviates from the final API. Any
// combination can occur, because students merged newer tests into older code.
type legacyController struct {
	TakesLeaseFlag      bool // MakeShardCtrler has a second parameter, which enables leases
	QueryReturnsVersion bool // Query returns a version along with the configuration
	InitCanFail         bool // InitController is implemented, and returns an error code
	HasExit             bool // a controller holds a lock from InitController until ExitController
}

// detectLegacyController describes the student's shard controller. It returns nil if the lab has
// no controller, or the controller has the final API. stubs contains the unimplemented methods.
func (w *moduleWriter) detectLegacyController(stubs stubSet) *legacyController {
	const controller = "shardkv1/shardctrler"
	pkg := w.copiedPackages[w.repo.Dir(controller)]
	if pkg == nil || !slices.Contains(w.lab.Code.Companions, controller) {
		return nil
	}

	funcs := map[string]*ast.FuncType{}
	for fn := range funcDecls(pkg.files...) {
		if fn.Recv == nil || receiverTypeName(fn) == "ShardCtrler" {
			funcs[fn.Name.Name] = fn.Type
		}
	}
	resultCount := func(name string) int {
		if funcs[name] == nil {
			return 0
		}
		return funcs[name].Results.NumFields()
	}

	constructor := funcs["MakeShardCtrler"]
	api := &legacyController{
		TakesLeaseFlag:      constructor != nil && constructor.Params.NumFields() == 2,
		QueryReturnsVersion: resultCount("Query") == 2,
		HasExit:             funcs["ExitController"] != nil,
		// The course's stub always returns an error, which the adapter must ignore.
		InitCanFail: resultCount("InitController") == 1 && !stubs.contains("InitController"),
	}
	hasExtraResults := resultCount("InitController") > 0 || resultCount("ChangeConfigTo") > 0
	if hasExtraResults || api.TakesLeaseFlag || api.QueryReturnsVersion {
		return api
	}
	return nil
}

// useControllerAdapter rewrites Go source to call the constructors in [controllerAdapterTemplate].
func useControllerAdapter(src string) string {
	return strings.NewReplacer(
		"shardctrler.MakeShardCtrler", "makeCtrler",
		"shardkv.MakeClerk", "makeClerk",
	).Replace(src)
}

// controllerAdapterTemplate generates the adapter for a [legacyController].
//
// The suite never calls ExitController. To release the controllers' lock anyway, the adapter
// creates a new controller for each operation and then calls its ExitController, as the course's
// tests of part C did.
const controllerAdapterTemplate = `{{define "controllerAdapter"}}
type ctrler struct {
	*shardctrler.ShardCtrler
	clnt *tester.Clnt
}

func makeCtrler(clnt *tester.Clnt) ctrler {
	return ctrler{shardctrler.MakeShardCtrler(clnt{{if .TakesLeaseFlag}}, true{{end}}), clnt}
}

func makeClerk(clnt *tester.Clnt, c ctrler) kvtest.IKVClerk {
	return shardkv.MakeClerk(clnt, c.ShardCtrler)
}

func (c ctrler) Query() *shardcfg.ShardConfig {
	config{{if .QueryReturnsVersion}}, _{{end}} := c.ShardCtrler.Query()
	return config
}
{{if .HasExit}}
func (c ctrler) withLock(operation func(ctrler)) {
	c = makeCtrler(c.clnt)
{{- if .InitCanFail}}
	if c.ShardCtrler.InitController() != "OK" {
		return
	}
{{- else}}
	c.ShardCtrler.InitController()
{{- end}}
	operation(c)
	c.ExitController()
}

func (c ctrler) InitController() { c.withLock(func(ctrler) {}) }

func (c ctrler) ChangeConfigTo(next *shardcfg.ShardConfig) {
	c.withLock(func(c ctrler) {
		if c.Query().Num+1 == next.Num { // another controller may have had the lock meanwhile
			c.ShardCtrler.ChangeConfigTo(next)
		}
	})
}
{{else}}
func (c ctrler) InitController() { c.ShardCtrler.InitController() }

func (c ctrler) ChangeConfigTo(next *shardcfg.ShardConfig) { c.ShardCtrler.ChangeConfigTo(next) }
{{end}}{{end}}`
