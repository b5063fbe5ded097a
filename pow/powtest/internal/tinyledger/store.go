package tinyledger

import (
	"encoding/json"
	"fmt"
)

// Disk stores files. Replace is atomic and durable.
type Disk interface {
	Read(name string) ([]byte, bool)
	Replace(files map[string][]byte) error
}

func fileOf(k int) string { return fmt.Sprint("block ", k) }

// save writes a block to the disk.
func (n *Node) save(b Block) error {
	raw, err := json.Marshal(b)
	if err != nil {
		return err
	}
	if err := n.Disk.Replace(map[string][]byte{fileOf(n.saved): raw}); err != nil {
		return err
	}
	n.saved++
	return nil
}

// load reads all blocks, which were saved after their parents.
func (n *Node) load() error {
	if err := n.loadTinypow(); err != nil { // no part of the lab
		return err
	}
	for {
		raw, ok := n.Disk.Read(fileOf(n.saved))
		if !ok {
			return nil
		}
		var b Block
		if err := json.Unmarshal(raw, &b); err != nil {
			return fmt.Errorf("tinyledger: %s: %w", fileOf(n.saved), err)
		}
		parent := n.blocks[b.Prev]
		if parent == nil {
			return fmt.Errorf("tinyledger: %s: %w", fileOf(n.saved), errOrphan)
		}
		l, err := parent.extend(b, &n.Config)
		if err != nil {
			return fmt.Errorf("tinyledger: %s: %w", fileOf(n.saved), err)
		}
		n.insert(l)
		n.saved++
	}
}
