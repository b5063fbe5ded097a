package course

import (
	"bytes"
	"fmt"
	"go/token"
	"path/filepath"
	"regexp"
	"strings"
)

// roleConstantName matches the name of a constant for one of Raft's roles, after the name has been
// converted to lower case and stripped of underscores. It captures the role. For example, it
// accepts Leader, STATE_FOLLOWER, kCandidate and RaftLeaderRole.
var roleConstantName = regexp.MustCompile(
	`^(?:raft|server|node|peer|rf|role|state|status|is|[eks])*` +
		`(follower|precandidate|candidate|leader)` +
		`(?:role|state|status)?$`)

// writeRoleTable adds a file to the copy of the student's Raft package, whose original is in dir.
// The file pairs each role with the student's constant for it:
//
//	var LabRoles = [][2]interface{}{
//		{"follower", StateFollower},
//		{"leader", StateLeader},
//	}
//
// The playground, which displays a running cluster, uses the table to recognize the current role
// among a server's fields.
func (w *moduleWriter) writeRoleTable(dir string, pkg *parsedPackage) error {
	var src bytes.Buffer
	fmt.Fprintf(&src, "package %s\n\n", pkg.files[0].Name.Name)
	src.WriteString("var LabRoles = [][2]interface{}{\n")
	for _, spec := range valueSpecs(pkg.files, token.CONST) {
		for _, constant := range spec.Names {
			if role := roleOfConstant(constant.Name); role != "" {
				fmt.Fprintf(&src, "\t{%q, %s},\n", role, constant.Name)
			}
		}
	}
	src.WriteString("}\n")
	return writeFile(filepath.Join(w.dirOfCopy(dir), "lab_roles.go"), src.Bytes())
}

// roleOfConstant returns the role that the name of a constant suggests, or "" if it suggests none.
func roleOfConstant(name string) string {
	normalized := strings.ToLower(strings.ReplaceAll(name, "_", ""))
	if match := roleConstantName.FindStringSubmatch(normalized); match != nil {
		return match[1]
	}
	return ""
}
