package crash

import (
	"cmp"
	"errors"
	"slices"
	"testing"
	"testing/synctest"

	"6.824/raft/raftfiles"
)

func TestStorageSurvivesCrashes(t *testing.T)  { storageWorkload.crashEverywhere(t) }
func TestStorageSurvivesFailures(t *testing.T) { storageWorkload.failEverywhere(t) }

var storageWorkload = workload{run: writeStorage, read: readStorage, resume: func(d *disk) error {
	s, err := raftfiles.OpenFS(d, path)
	if err != nil {
		return err
	}
	return errors.Join(s.Append([]byte("!")), s.Sync(), s.Close())
}}

func writeStorage(d *disk, p *promises) error {
	s, err := raftfiles.OpenFS(d, path)
	if err != nil {
		return err
	}
	defer s.Close()
	var state, snapshot []byte
	seed := 0
	data := func(n int) []byte { seed++; return append(filler(seed, n), 0) }
	try := func(do func() error) {
		if err == nil {
			err = do()
		}
		synctest.Wait() // for the removal of a snapshot
	}
	durable := func(do func() error) {
		try(func() error { return p.write(contents{"a": state, "b": snapshot}.String(), do) })
	}
	add := func(n int) {
		b := data(n)
		state = slices.Concat(state, b)
		try(func() error { return s.Append(b) })
		durable(s.Sync)
	}

	state = data(40)
	durable(func() error { return s.Replace(state, nil) })
	add(100)
	state, snapshot = data(5000), data(9000)
	durable(func() error { return s.Replace(state, snapshot) })
	add(9000)
	state = data(50)
	durable(func() error { return s.Replace(state, nil) })

	for _, promote := range []bool{false, true} {
		spool, failed := s.Spool()
		if err = cmp.Or(err, failed); err != nil {
			return err
		}
		next := data(12_000)
		try(func() error { _, err := spool.Write(next); return err })
		add(20)
		try(spool.Sync)
		if promote {
			state, snapshot = data(70), next
			durable(func() error { return spool.Promote(state) })
		} else {
			try(func() error { spool.Discard(); return nil })
		}
	}
	state, snapshot = data(80), []byte{}
	durable(func() error { return s.Replace(state, snapshot) })
	return cmp.Or(err, s.Err())
}

func readStorage(d *disk) (string, error) {
	s, err := raftfiles.OpenFS(d, path)
	if err != nil {
		return "", err
	}
	defer s.Close()
	found := contents{"a": s.State(), "b": s.Snapshot()}
	if s.StateSize() != len(found["a"]) || s.SnapshotSize() != len(found["b"]) {
		return "", cmp.Or(s.ReadErr(), errors.New("the sizes are not those of the contents"))
	}
	return found.String(), s.ReadErr()
}
