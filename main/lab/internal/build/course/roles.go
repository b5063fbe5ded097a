package course

import (
	"fmt"
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// roleConstant matches the name of a constant for one of Raft's roles, in lower case and without
// underscores.
var roleConstant = regexp.MustCompile(`^(?:raft|server|node|peer|rf|role|state|status|is|[eks])*` +
	`(follower|precandidate|candidate|leader)(?:role|state|status)?$`)

// writeRoles adds the variable LabRoles to the copy of a Raft: the values of its constants for
// each role. With these, the playground can read the role in a server's fields.
func (w *writer) writeRoles(dir string, pkg *source) error {
	var pairs strings.Builder
	for _, file := range pkg.files {
		for _, decl := range file.Decls {
			constants, ok := decl.(*ast.GenDecl)
			if !ok || constants.Tok != token.CONST {
				continue
			}
			for _, spec := range constants.Specs {
				for _, id := range spec.(*ast.ValueSpec).Names {
					name := strings.ToLower(strings.ReplaceAll(id.Name, "_", ""))
					if m := roleConstant.FindStringSubmatch(name); m != nil {
						fmt.Fprintf(&pairs, "\t{%q, %s},\n", m[1], id.Name)
					}
				}
			}
		}
	}
	text := fmt.Appendf(nil, "package %s\n\nvar LabRoles = [][2]interface{}{\n%s}\n",
		pkg.files[0].Name.Name, &pairs)
	return os.WriteFile(filepath.Join(w.dir, theirs, w.rel(dir), "lab_roles.go"), text, 0o644)
}
