package disk

// DurableSize returns how many bytes at the start of a file would survive a power failure now.
func (v *Volume) DurableSize(name string) int {
	v.disk.mu.Lock()
	defer v.disk.mu.Unlock()
	if f := v.disk.files[name]; f != nil {
		return f.durable
	}
	return 0
}
