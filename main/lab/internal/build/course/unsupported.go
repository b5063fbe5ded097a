package course

import (
	"fmt"
	"path/filepath"
	"slices"
)

// unsupportedLabs are the directories of the labs for which the library has no suite.
var unsupportedLabs = []string{
	// The labs of 2015 and earlier, which other universities still use.
	"paxos", "kvpaxos", "viewservice", "pbservice", "lockservice", "diskv",
	// The MapReduce of 2019 and earlier.
	"mapreduce",
}

// CheckSupportedLab returns an error if dir is the package of an unsupported lab.
func CheckSupportedLab(dir string) error {
	name := filepath.Base(dir)
	if slices.Contains(unsupportedLabs, name) && hasSources(dir) {
		return fmt.Errorf("lab has no tests for the lab %s in %s", name, filepath.Dir(dir))
	}
	return nil
}

// CheckNearbyLabs returns an error if there is an unsupported lab at or near dir. It checks dir
// itself, dir/* and dir/src/*. If dir is a package, it also checks the sibling directories.
func CheckNearbyLabs(dir string) error {
	if err := CheckSupportedLab(dir); err != nil {
		return err
	}
	for _, labsDir := range likelyLabsDirs(dir) {
		for _, name := range unsupportedLabs {
			if err := CheckSupportedLab(filepath.Join(labsDir, name)); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkSupportedCourse returns an error if the packages in labsDir are named like supported labs,
// but were written for a different course.
func checkSupportedCourse(labsDir string) error {
	raftFiles := parseDir(filepath.Join(labsDir, "raft"))
	if declaresFunc(raftFiles, "NewRawNode") && !declaresFunc(raftFiles, "Make") {
		return fmt.Errorf("lab has no tests for the labs in %s: their Raft has the API of "+
			"TinyKV and etcd, not the course's", labsDir)
	}

	// The course of 2015 also had a package shardkv, but it was built on Paxos instead of Raft.
	repo := &Repo{dir: labsDir}
	hasModernLab := repo.Dir("raft") != "" || repo.Dir("mr") != "" || repo.Dir("kvsrv") != ""
	if !hasModernLab {
		return CheckSupportedLab(filepath.Join(labsDir, "paxos"))
	}
	return nil
}
