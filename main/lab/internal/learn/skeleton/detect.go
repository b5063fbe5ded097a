package skeleton

import (
	"bytes"
	"os"
	"path/filepath"

	"6.824/labrpc/labtest/syllabus"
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
		return detectVariant(moduleDir, lab)
	}
	return ""
}

// detectVariant returns lab, or its variant of 2025 if the code imports that year's packages. Both
// have the same test file.
func detectVariant(moduleDir, lab string) string {
	code, _ := os.ReadFile(filepath.Join(moduleDir, lab+".go")) // a missing file imports nothing
	for _, other := range Labs() {
		if syllabus.Of(other).VariantOf == lab && imports2025Labs(code) {
			return other
		}
	}
	return lab
}

// imports2025Labs reports whether Go code imports from module 6.5840, which has the labs of 2025.
func imports2025Labs(code []byte) bool {
	return bytes.Contains(code, []byte(`"`+suites.NestedModule+`/`))
}
