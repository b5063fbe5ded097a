package skeleton

import (
	"bytes"
	"os"
	"path/filepath"

	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/build/suites"
)

// LabOf returns the lab for which the module in moduleDir was created. It returns "" if the lab
// cannot be determined, or if the module was created from the [Protocol] skeleton.
func LabOf(moduleDir string) string {
	if lab := Detect(moduleDir); lab != Protocol {
		return lab
	}
	return ""
}

// Detect returns the name of the skeleton (starter code) from which the module in moduleDir was
// created: a lab's name, or [Protocol] for a protocol of the user's own design. It returns "" if
// the skeleton cannot be determined.
func Detect(moduleDir string) string {
	// Most modules contain a copy of our library, and the copy records the skeleton's name.
	if lab := home.HandoutLab(filepath.Join(moduleDir, home.EmbeddedHandoutDir)); lab != "" {
		return lab
	}

	// Otherwise, recognize the lab by the name of its test file.
	for _, lab := range Labs() {
		if _, err := os.Stat(filepath.Join(moduleDir, lab+"_test.go")); err != nil {
			continue
		}
		if lab == raft2022 {
			return detectRaftVersion(moduleDir)
		}
		return lab
	}
	return ""
}

// detectRaftVersion distinguishes the two versions of the Raft lab by their imports, because their
// test files have the same name.
func detectRaftVersion(moduleDir string) string {
	code, err := os.ReadFile(filepath.Join(moduleDir, "raft.go"))
	if err == nil && imports2025Labs(code) {
		return raft2025
	}
	return raft2022
}

// imports2025Labs reports whether Go code imports from module 6.5840, which has the labs of 2025.
func imports2025Labs(code []byte) bool {
	return bytes.Contains(code, []byte(`"`+suites.NestedModule+`/`))
}
