package skeleton

import (
	"path/filepath"
	"regexp"

	"6.824/labrpc/labtest/syllabus"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/hints"
)

// testKitDir is the directory of package labtest, on which all test suites are built.
const testKitDir = "labrpc/labtest"

// loadHints reads the hints (explanations of failed checks) that apply to lab from the source tree
// in libraryDir. They come from the lab's own test suite and from packages that many suites share.
func loadHints(lab, libraryDir string, lang words.Language) (*hints.Book, error) {
	dirs := []string{suiteDir(lab), suites.NestedModuleDir + "/versiontest", testKitDir,
		"raft/rafttest"}
	for i, dir := range dirs {
		dirs[i] = filepath.Join(libraryDir, filepath.FromSlash(dir))
	}
	return hints.Load(lang, dirs...)
}

// suiteDir returns the directory of a lab's test suite, such as "raft/rafttest". It finds the
// suite among the imports of the test file in the lab's starter code. It returns "" for an unknown
// lab.
func suiteDir(lab string) string {
	testCode, err := TestSource(syllabus.Base(lab))
	if err != nil {
		return ""
	}
	for _, dir := range importedSuiteDirs(testCode) {
		if dir != testKitDir {
			return dir
		}
	}
	return ""
}

// suiteImport matches the quoted import path of a test suite, such as "6.824/raft/rafttest". It
// captures the module and the directory within the module.
var suiteImport = regexp.MustCompile(`"(6\.824|6\.5840)/([\w/]+test)"`)

// importedSuiteDirs returns the directories of the test suites that Go code imports, relative to
// the root of the source tree.
func importedSuiteDirs(code []byte) []string {
	var dirs []string
	for _, match := range suiteImport.FindAllStringSubmatch(string(code), -1) {
		module, dir := match[1], match[2]
		if module == suites.NestedModule {
			dir = suites.NestedModuleDir + "/" + dir
		}
		dirs = append(dirs, dir)
	}
	return dirs
}
