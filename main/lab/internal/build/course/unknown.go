package course

import (
	"fmt"
	"path/filepath"
	"slices"
)

// unknownLabs are the folders of labs that have no suite: the labs of 2015 and earlier, which
// other universities still use, and the MapReduce of 2019 and earlier.
var unknownLabs = []string{"paxos", "kvpaxos", "viewservice", "pbservice", "lockservice", "diskv",
	"mapreduce"}

// UnknownAt returns an error if dir is the folder of a lab that has no suite.
func UnknownAt(dir string) error {
	if name := filepath.Base(dir); slices.Contains(unknownLabs, name) && len(sources(dir)) > 0 {
		return fmt.Errorf("lab has no tests for the lab %s in %s", name, filepath.Dir(dir))
	}
	return nil
}

// UnknownAround is [UnknownAt] for dir and for the folders in dir or its src. If dir is a package,
// it also looks at those beside it.
func UnknownAround(dir string) error {
	if err := UnknownAt(dir); err != nil {
		return err
	}
	parents := []string{dir, filepath.Join(dir, "src")}
	if len(sources(dir)) > 0 {
		parents = append(parents, filepath.Dir(dir))
	}
	for _, parent := range parents {
		for _, name := range unknownLabs {
			if err := UnknownAt(filepath.Join(parent, name)); err != nil {
				return err
			}
		}
	}
	return nil
}

// otherCourse returns an error if the packages in dir are named like labs that have a suite, but
// belong to another course.
func otherCourse(dir string) error {
	r := &Repo{dir: dir}
	if raft := parse(sources(filepath.Join(dir, "raft"))); declares(raft, "NewRawNode") &&
		!declares(raft, "Make") {
		return fmt.Errorf("lab has no tests for the labs in %s: their Raft has the API of "+
			"TinyKV and etcd, not the course's", dir)
	}
	if r.Dir("raft") == "" && r.Dir("mr") == "" && r.Dir("kvsrv") == "" {
		return UnknownAt(filepath.Join(dir, "paxos")) // on which the shardkv of 2015 is built
	}
	return nil
}
