package disk

// An Attachment is an in-memory object, such as the course's Persister, in which a process keeps
// its persistent state instead of in files.
type Attachment interface {
	// Crash is called when the simulated machine crashes, before its process is stopped. The
	// attachment must discard anything that the process saves afterwards. Crash must not call
	// methods of the disk.
	Crash()
}

// Attach stores attachment with the disk, where it outlives crashes as files do. Disk faults do not
// affect an attachment. Attach does nothing if v is no longer the disk's current volume.
func (v *Volume) Attach(attachment Attachment) {
	v.disk.mu.Lock()
	defer v.disk.mu.Unlock()
	if v.epoch == v.disk.epoch {
		v.disk.attachment = attachment
	}
}

// Attached returns the object that [Volume.Attach] stored with the disk, or nil if there is none.
func (v *Volume) Attached() Attachment {
	v.disk.mu.Lock()
	defer v.disk.mu.Unlock()
	return v.disk.attachment
}
