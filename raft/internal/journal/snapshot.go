package journal

// A Spool is a snapshot that is durable, but is not the present one yet. See raft.Spool.
type Spool interface {
	Promote(state []byte) error
	Discard()
}

type spooled struct {
	spool Spool // nil if there is none
	sum   Checksum
}

// UseSpool tells the journal that the data of the snapshot in the node's next output are in a
// spool. The journal promotes the spool with that write, or discards it if another spool comes
// first.
func (j *Journal) UseSpool(s Spool, sum Checksum) {
	if j.spooled.spool != nil {
		j.spooled.spool.Discard()
	}
	j.spooled = spooled{s, sum}
}

// MigrateSnapshot replaces the data of the snapshot that Open has read with a copy of the same
// state in another format. The next write stores the data, atomically with Raft's state.
func (j *Journal) MigrateSnapshot(data []byte) {
	j.migrated, j.base.sum, j.mustRewrite = append([]byte{}, data...), checksumOf(data), true
}
