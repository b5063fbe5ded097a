package disk

// An Attachment is an in-memory object that holds the persistent state of a simulated process. It
// serves code that does not use files, such as code that uses the course's Persister.
type Attachment interface {
	// Crash is called when the simulated machine crashes, before its process is stopped. The
	// attachment must discard anything that the process saves afterwards. Crash must not call
	// methods of the disk.
	Crash()
}

// Attach stores attachment with the disk. Like a file, the attachment is still there after a
// crash. Disk faults do not affect an attachment. Attach does nothing if v is stale, as it is
// after a crash or after the disk is opened again.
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
