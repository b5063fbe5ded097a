package keys

import (
	"go/ast"
	"go/token"
	"path"
	"strings"
)

// A symbol is a name in a package. Without type information, methods and fields can't be
// attributed to their types, so all of a package's members with the same name share one symbol.
type symbol struct {
	dir      string // the package's directory, or its import path if it is outside the module
	name     string
	isMember bool // true for a method or field, false for a package-level name
}

// memberOf returns the symbol for a method or field in the package in dir.
func memberOf(dir, name string) symbol { return symbol{dir: dir, name: name, isMember: true} }

// An index records what the parsed packages declare, using syntax only.
type index struct {
	fileSet         *token.FileSet
	declarations    []*declaration          // in source order
	globals         map[symbol][]assignment // values of package-level constants and variables
	functions       map[symbol][]*function  // functions, methods, function types and callbacks
	exportedMethods map[string][]*function  // exported methods of all packages, by name
	memberTypes     map[symbol][]symbol     // named types of fields and parameters
}

// A declaration is a top-level declaration. All names within it share one scope, even if they are
// declared in different blocks.
type declaration struct {
	dir         string                  // the directory of the package
	imports     map[string]string       // maps imported package names to directories
	keySites    []ast.Node              // the nodes that may contain translatable strings
	assignments map[string][]assignment // all values of each variable or constant
	paramTypes  map[string]ast.Expr     // the types of parameters and fields, by name
	functions   []*function             // the function itself and its closures, outermost first
}

// An assignment is a value that is given to a variable or constant.
type assignment struct {
	decl  *declaration // the declaration that contains the assignment
	value ast.Expr     // nil if the value is unknown
}

// A function is a function, a method, a closure, or just the type of a function.
type function struct {
	variable     string         // the variable to which a closure is assigned, if any
	stringParams []string       // the name of each parameter, or "" if it is not a string
	resultType   symbol         // the type of a declared function's first result, if it is named
	isVariadic   bool           // whether the last parameter takes any number of arguments
	takesCheck   bool           // whether a parameter is named "check", as in a failure reporter
	body         *ast.BlockStmt // nil if only the type is known
}

func newIndex() *index {
	return &index{
		fileSet:         token.NewFileSet(),
		globals:         map[symbol][]assignment{},
		functions:       map[symbol][]*function{},
		exportedMethods: map[string][]*function{},
		memberTypes:     map[symbol][]symbol{},
	}
}

// newFunction returns the function with the given signature and body. The body may be nil.
func newFunction(signature *ast.FuncType, body *ast.BlockStmt) *function {
	fn := &function{body: body}
	for _, group := range signature.Params.List {
		_, fn.isVariadic = group.Type.(*ast.Ellipsis)
		if group.Names == nil {
			fn.stringParams = append(fn.stringParams, "")
		}
		for _, ident := range group.Names {
			if ident.Name == "check" {
				fn.takesCheck = true
			}
			if isStringType(group.Type) {
				fn.stringParams = append(fn.stringParams, ident.Name)
			} else {
				fn.stringParams = append(fn.stringParams, "")
			}
		}
	}
	return fn
}

func isStringType(typ ast.Expr) bool {
	ident, ok := typ.(*ast.Ident)
	return ok && ident.Name == "string"
}

// acceptsArgCount reports whether fn can be called with count arguments.
func (fn *function) acceptsArgCount(count int) bool {
	if fn.isVariadic {
		return count >= len(fn.stringParams)-1
	}
	return count == len(fn.stringParams)
}

// addFile indexes a file of the package in dir.
func (idx *index) addFile(dir string, file *ast.File) {
	imports := map[string]string{}
	for _, spec := range file.Imports {
		imported := strings.TrimPrefix(unquote(spec.Path), modulePrefix)
		name := path.Base(imported)
		if spec.Name != nil {
			name = spec.Name.Name
		}
		imports[name] = imported
	}

	for _, syntax := range file.Decls {
		decl := &declaration{
			dir:         dir,
			imports:     imports,
			assignments: map[string][]assignment{},
			paramTypes:  map[string]ast.Expr{},
		}
		idx.declarations = append(idx.declarations, decl)
		for node := range ast.Preorder(syntax) {
			idx.addNode(decl, node)
		}

		if _, declaresGlobals := syntax.(*ast.GenDecl); declaresGlobals {
			for name, values := range decl.assignments {
				global := symbol{dir: dir, name: name}
				idx.globals[global] = append(idx.globals[global], values...)
			}
		}
	}
}

// addNode indexes one node of decl, without the node's children.
func (idx *index) addNode(decl *declaration, node ast.Node) {
	switch node := node.(type) {
	case *ast.FuncDecl:
		idx.addFuncDecl(decl, node)
	case *ast.FuncLit:
		decl.addClosure(node)
	case *ast.TypeSpec:
		if signature, ok := node.Type.(*ast.FuncType); ok {
			idx.addFunction(decl.resolve(node.Name), newFunction(signature, nil))
		}
	case *ast.Field:
		idx.addField(decl, node)
	case *ast.ValueSpec:
		decl.addValueSpec(node)
		decl.keySites = append(decl.keySites, node)
	case *ast.AssignStmt:
		decl.addAssignStmt(node)
	case *ast.CallExpr, *ast.CompositeLit:
		decl.keySites = append(decl.keySites, node)
	}
}

func (idx *index) addFunction(name symbol, fn *function) {
	idx.functions[name] = append(idx.functions[name], fn)
}

// addFuncDecl indexes a function or method.
func (idx *index) addFuncDecl(decl *declaration, node *ast.FuncDecl) {
	fn := newFunction(node.Type, node.Body)
	if node.Type.Results.NumFields() > 0 {
		fn.resultType = decl.resolve(node.Type.Results.List[0].Type)
	}
	decl.functions = append(decl.functions, fn)

	name := node.Name.Name
	isMethod := node.Recv != nil
	idx.addFunction(symbol{dir: decl.dir, name: name, isMember: isMethod}, fn)
	if isMethod && ast.IsExported(name) {
		idx.exportedMethods[name] = append(idx.exportedMethods[name], fn)
	}
}

// addField indexes the type of a struct's field, an interface's method, or a parameter.
func (idx *index) addField(decl *declaration, field *ast.Field) {
	for _, ident := range field.Names {
		decl.paramTypes[ident.Name] = field.Type
		member := memberOf(decl.dir, ident.Name)
		if signature, ok := field.Type.(*ast.FuncType); ok {
			idx.addFunction(member, newFunction(signature, nil))
		} else if typ := decl.resolve(field.Type); typ != (symbol{}) {
			idx.memberTypes[member] = append(idx.memberTypes[member], typ)
		}
	}
}

// addClosure indexes a function literal. Nodes are visited in preorder, so if the literal is
// assigned to a variable, it is the last value recorded for that variable.
func (d *declaration) addClosure(literal *ast.FuncLit) {
	fn := newFunction(literal.Type, literal.Body)
	for name, values := range d.assignments {
		if values[len(values)-1].value == literal {
			fn.variable = name
		}
	}
	d.functions = append(d.functions, fn)
}

// addValueSpec records the initial values of constants or variables, unless they are declared with
// a type other than string.
func (d *declaration) addValueSpec(spec *ast.ValueSpec) {
	hasOtherType := spec.Type != nil && !isStringType(spec.Type)
	if spec.Values == nil || hasOtherType {
		return
	}
	for i, ident := range spec.Names {
		var value ast.Expr
		if len(spec.Values) == len(spec.Names) {
			value = spec.Values[i]
		}
		d.addAssignment(ident.Name, value)
	}
}

// addAssignStmt records assignments to variables. The result of +=, or of a call with several
// results, is recorded as unknown.
func (d *declaration) addAssignStmt(stmt *ast.AssignStmt) {
	for i, target := range stmt.Lhs {
		ident, isVariable := target.(*ast.Ident)
		if !isVariable {
			continue
		}
		var value ast.Expr
		if stmt.Tok != token.ADD_ASSIGN && len(stmt.Rhs) == len(stmt.Lhs) {
			value = stmt.Rhs[i]
		}
		d.addAssignment(ident.Name, value)
	}
}

func (d *declaration) addAssignment(name string, value ast.Expr) {
	d.assignments[name] = append(d.assignments[name], assignment{decl: d, value: value})
}
