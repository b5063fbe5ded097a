package disk

import (
	"bytes"
	"maps"
	"math/rand/v2"
	"slices"
)

// An Image is a copy of a disk's files: a map from file name to contents. It does not include the
// disk's [Attachment].
type Image map[string][]byte

// Image returns what would be on the disk after a power failure.
func (d *Disk) Image() Image {
	d.mu.Lock()
	defer d.mu.Unlock()
	im := Image{}
	for name, f := range d.files {
		if f.existsDurably {
			im[name] = bytes.Join(f.chunks, nil)[:f.durableSize]
		}
	}
	return im
}

// Restore replaces the disk's files with the files of im. Further writes through the current
// [Volume] fail with [ErrFenced].
func (d *Disk) Restore(im Image) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.epoch++ // This invalidates the current Volume.
	d.replacements++
	clear(d.files)
	for name, data := range im {
		d.files[name] = newDurableFile(data)
	}
}

// Equal reports whether two images have the same files with the same contents.
func (im Image) Equal(other Image) bool { return maps.EqualFunc(im, other, bytes.Equal) }

// Flip returns a copy of im in which one pseudorandom bit, determined by seed, is inverted. It
// also returns the file name and byte offset of that bit. If all files are empty, Flip returns im
// itself and an empty name.
func (im Image) Flip(seed int) (corrupted Image, name string, offset int) {
	names := slices.Sorted(maps.Keys(im))
	names = slices.DeleteFunc(names, func(name string) bool { return len(im[name]) == 0 })
	if len(names) == 0 {
		return im, "", 0
	}
	r := rand.New(rand.NewPCG(uint64(seed), 0))
	name = names[r.IntN(len(names))]
	data := bytes.Clone(im[name])

	// One time in four, choose a byte near the end of the file. Recovery code can mistake damage
	// there for a write that a crash left incomplete.
	const tailSize = 16
	targetSize := len(data)
	if r.IntN(4) == 0 {
		targetSize = min(targetSize, tailSize)
	}
	offset = len(data) - 1 - r.IntN(targetSize)
	data[offset] ^= 1 << r.IntN(8)

	corrupted = maps.Clone(im)
	corrupted[name] = data
	return corrupted, name, offset
}
