package wal

// Durable reports whether the first size bytes of a file are known to survive a power failure. A
// disk can tell with a method DurableSize(file string) int.
//
// Having read them proves nothing: a process that is killed between an append and its sync leaves
// records in the operating system's cache. Its successor must call [SyncFile], or replace the
// file, before it acts on them.
//
// Simulated runs don't test this, because whatever survives a simulated crash is durable.
func Durable(d Disk, file string, size int) bool {
	known, ok := d.(interface{ DurableSize(file string) int })
	return size == 0 || ok && known.DurableSize(file) >= size
}

// DurableState is [Durable] for a raft.Storage, whose method is DurableStateSize() int.
func DurableState(storage any, size int) bool {
	known, ok := storage.(interface{ DurableStateSize() int })
	return size == 0 || ok && known.DurableStateSize() >= size
}

// SyncFile makes durable what earlier processes have appended to a file. It waits as [Await] does.
func SyncFile(d Disk, file string) error {
	return Await(0, func() error {
		// A disk may sync only the files that this process has appended to.
		if err := d.Append(file, []byte{}); err != nil {
			return err
		}
		return d.Sync()
	})
}
