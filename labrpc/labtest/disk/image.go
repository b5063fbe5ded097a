package disk

import (
	"bytes"
	"maps"
	"math/rand/v2"
	"slices"
)

// An Image is a copy of a disk's files, by name. It does not include an [Attachment].
type Image map[string][]byte

// Image returns what would be on the disk after a power failure.
func (d *Disk) Image() Image {
	d.mu.Lock()
	defer d.mu.Unlock()
	im := Image{}
	for name, f := range d.files {
		if f.created {
			im[name] = bytes.Join(f.chunks, nil)[:f.durable]
		}
	}
	return im
}

// Restore replaces all files by those of im, and fences off the present volume.
func (d *Disk) Restore(im Image) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.epoch++
	clear(d.files)
	for name, b := range im {
		f := &file{}
		f.append(b)
		f.sync(f.size)
		d.files[name] = f
	}
}

// Equal reports whether two images have the same files with the same contents.
func (im Image) Equal(other Image) bool { return maps.EqualFunc(im, other, bytes.Equal) }

// Flip returns a copy of im with one bit flipped, and where that bit is. n chooses it. If im has
// no bytes, name is "".
func (im Image) Flip(n int) (rotten Image, name string, offset int) {
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(im)),
		func(name string) bool { return len(im[name]) == 0 })
	if len(names) == 0 {
		return im, "", 0
	}
	r := rand.New(rand.NewPCG(uint64(n), 0))
	name = names[r.IntN(len(names))]
	b := bytes.Clone(im[name])
	reach := len(b)
	if r.IntN(4) == 0 { // damage near the end looks like a torn write
		reach = min(reach, 16)
	}
	offset = len(b) - 1 - r.IntN(reach)
	b[offset] ^= 1 << r.IntN(8)
	rotten = maps.Clone(im)
	rotten[name] = b
	return rotten, name, offset
}
