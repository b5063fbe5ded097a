package shuffle

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"6.824/mr/store"
)

// Config configures a Collector.
type Config struct {
	Reduces int
	// Partition returns which reduce task gets a key. The default is [Hash].
	Partition func(key string, n int) int
	// Combine merges several values of a key into one before they are written. It may be nil.
	Combine func(key string, values iter.Seq[string]) string
	// Memory is how many bytes to buffer before spilling to a file. The default is 64 MiB.
	Memory int
	// Spill is called when Add has filled the buffer, and must call spill. It may be nil.
	Spill func(spill func() error) error
}

// ErrPartition is the error of a Partition whose result is out of range.
var ErrPartition = errors.New("bad Partition function")

// Collector writes the output of a map task. It buffers pairs in memory; when there are too many,
// it spills them to a temporary file, and merges those files at the end.
type Collector struct {
	cfg      Config
	store    store.Store
	temp     string           // the beginning of the names of temporary files
	groups   []group          // the buffered pairs
	index    map[string]int32 // the position of each key in groups
	buffered int              // approximate memory of groups, in bytes
	spills   []string         // names of the spilled files

	// Set by Commit:
	Spills int   // number of spilled files
	Bytes  int64 // size of the output
}

// group is the buffered values of a key.
type group struct {
	key  string
	part int32 // the key's reduce task, once sort has set it
	runs []run // all runs but the last
	last run   // separate, so that a key with one run needs no slice
}

// run is a value that occurs n times in a row.
type run struct {
	value string
	n     int
}

// The approximate memory of a group and a run, without their strings.
const groupOverhead, runOverhead = 160, 32

// NewCollector returns a collector. The names of its temporary files begin with temp.
func NewCollector(s store.Store, temp string, cfg Config) *Collector {
	if cfg.Partition == nil {
		cfg.Partition = Hash
	}
	if cfg.Memory == 0 {
		cfg.Memory = 64 << 20
	}
	if cfg.Spill == nil {
		cfg.Spill = func(spill func() error) error { return spill() }
	}
	return &Collector{cfg: cfg, store: s, temp: temp, index: map[string]int32{}}
}

// Add adds a pair. It spills the buffer to a file if the buffer is full. The buffer has copies,
// since a substring would keep all of its record in memory.
func (c *Collector) Add(key, value string) error {
	i, ok := c.index[key]
	if !ok {
		key, value = strings.Clone(key), strings.Clone(value)
		i = int32(len(c.groups))
		c.index[key] = i
		c.groups = append(c.groups, group{key: key, last: run{value, 1}})
		c.buffered += len(key) + len(value) + groupOverhead
	} else if g := &c.groups[i]; g.last.value == value {
		g.last.n++
		return nil
	} else {
		g.runs = append(g.runs, g.last)
		g.last = run{strings.Clone(value), 1}
		c.buffered += len(value) + runOverhead
	}
	if c.buffered > c.cfg.Memory {
		return c.cfg.Spill(c.spill)
	}
	return nil
}

// sort sorts the groups by reduce task and key.
func (c *Collector) sort() error {
	for i := range c.groups {
		g := &c.groups[i]
		p := c.cfg.Partition(g.key, c.cfg.Reduces)
		if p < 0 || p >= c.cfg.Reduces {
			return fmt.Errorf("%w: the partition of the key %q is %d, not from 0 to %d",
				ErrPartition, g.key, p, c.cfg.Reduces-1)
		}
		g.part = int32(p)
	}
	slices.SortFunc(c.groups, func(a, b group) int {
		if a.part != b.part {
			return cmp.Compare(a.part, b.part)
		}
		return cmp.Compare(a.key, b.key)
	})
	return nil
}

// write writes the buffered groups to a file, and returns its size.
func (c *Collector) write(name string) (int64, error) {
	if err := c.sort(); err != nil {
		return 0, err
	}
	f, err := c.store.Create(name)
	if err != nil {
		return 0, err
	}
	w := newWriter(f, c.cfg.Reduces)
	defer w.abandon() // Combine may panic
	for i := range c.groups {
		g := &c.groups[i]
		w.region(int(g.part))
		runs := append(g.runs, g.last)
		if c.cfg.Combine != nil && (len(runs) > 1 || runs[0].n > 1) {
			runs = []run{{c.cfg.Combine(g.key, valuesOf(runs)), 1}}
		}
		w.record(g.key, runs)
	}
	return w.close()
}

func valuesOf(runs []run) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, r := range runs {
			for range r.n {
				if !yield(r.value) {
					return
				}
			}
		}
	}
}

// spill writes the buffered groups to a temporary file, and empties the buffer.
func (c *Collector) spill() error {
	name := fmt.Sprintf("%s.spill%d", c.temp, len(c.spills))
	c.spills = append(c.spills, name)
	if _, err := c.write(name); err != nil {
		return fmt.Errorf("spilling: %w", err)
	}
	c.groups, c.buffered = nil, 0
	clear(c.index)
	return nil
}

// Commit writes the output under a temporary name, then renames it: a file with the given name is
// always complete. If it fails, or Combine or Partition panics, no file is left.
func (c *Collector) Commit(name string) (err error) {
	temp := c.temp + ".tmp"
	complete := false
	defer func() {
		if !complete {
			err = errors.Join(err, c.store.Remove(temp))
		}
		err = errors.Join(err, c.Discard())
	}()
	c.Spills = len(c.spills)
	if len(c.spills) == 0 {
		c.Bytes, err = c.write(temp)
	} else {
		if len(c.groups) > 0 {
			if err := c.spill(); err != nil {
				return err
			}
		}
		c.Bytes, err = c.mergeSpills(temp)
	}
	if err == nil {
		err = c.store.Rename(temp, name)
	}
	complete = err == nil
	return err
}

// Discard removes the temporary files.
func (c *Collector) Discard() error {
	var errs []error
	for _, name := range c.spills {
		errs = append(errs, c.store.Remove(name))
	}
	c.spills, c.groups, c.index = nil, nil, nil
	return errors.Join(errs...)
}

// mergeSpills merges the spilled files into one, and returns its size.
func (c *Collector) mergeSpills(name string) (int64, error) {
	f, err := c.store.Create(name)
	if err != nil {
		return 0, err
	}
	w := newWriter(f, c.cfg.Reduces)
	defer w.abandon()
	for p := range c.cfg.Reduces {
		w.region(p)
		if err := c.mergeRegion(w, p); err != nil {
			return 0, err
		}
	}
	return w.close()
}

// mergeRegion merges the regions of reduce task p from all spilled files, and writes them to w.
func (c *Collector) mergeRegion(w *writer, p int) (err error) {
	m, err := Merge(c.store, c.temp+".merge", c.spills, p)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, m.Close()) }()
	for m.Next() {
		if c.cfg.Combine != nil {
			w.record(m.Key(), []run{{c.cfg.Combine(m.Key(), m.Values()), 1}})
			continue
		}
		m.each(func(r run) bool {
			w.record(m.Key(), []run{r})
			return true
		})
	}
	return m.Err()
}

// Hash returns the course's partition of a key: its FNV-1a hash without the highest bit, modulo n.
func Hash(key string, n int) int {
	h := uint32(2166136261)
	for i := range len(key) {
		h = (h ^ uint32(key[i])) * 16777619
	}
	return int(h&0x7fffffff) % n
}
