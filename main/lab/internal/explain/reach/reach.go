// Package reach finds the code of a user that the seeds of a run have never run, or hardly ever.
package reach

import (
	"cmp"
	"maps"
	"slices"

	"6.824/labrpc/labtest/cover"
	"6.824/main/lab/internal/build/instrument"
	"6.824/main/lab/internal/run/runner"
)

// A block is rare if it runs in at most one of rareIn seeds.
const rareIn = 100

// A Gap is a block that few seeds have run, or none.
type Gap struct {
	instrument.Spot
	Seeds int // that have run it, at most
	size  int // its statements that act, with those of its inner blocks
}

// Gaps returns the blocks that the seeds of some tallies have missed, the largest first. It leaves
// out those that are within another, and what the code that did run can't lead to. It returns nil
// unless every seed has told what it has run.
func Gaps(tallies []*runner.Tally) []Gap {
	// A package may be in several binaries: a store's seeds run its Raft, too.
	ran := map[instrument.Spot]int{}
	seeds := map[string]int{}
	byBinary := map[string][]*runner.Tally{}
	for _, t := range tallies {
		b := t.Job.Binary
		if t.Told < t.Done || len(b.Blocks) > cover.Capacity {
			return nil
		}
		files := map[string]bool{}
		for i, block := range b.Blocks {
			ran[block.Spot] += t.Ran[i]
			files[block.File] = true
		}
		for file := range files {
			seeds[file] += t.Done
		}
		if t.Done > 0 {
			byBinary[b.Path] = append(byBinary[b.Path], t)
		}
	}
	gaps := map[instrument.Spot]Gap{}
	for _, own := range byBinary {
		s := search{blocks: own[0].Job.Binary.Blocks, scope: scopeOf(own), ran: ran, seeds: seeds,
			gaps: gaps}
		s.run()
	}
	return slices.SortedFunc(maps.Values(gaps), func(a, b Gap) int {
		return cmp.Or(b.size-a.size, cmp.Compare(a.File, b.File), a.Line-b.Line,
			cmp.Compare(a.Kind, b.Kind))
	})
}

// A search follows the blocks of one binary from the functions that have run.
type search struct {
	blocks []instrument.Block
	scope  scope
	ran    map[instrument.Spot]int // seeds
	seeds  map[string]int          // that could have run a file's code
	gaps   map[instrument.Spot]Gap

	inner     map[int][]int    // by their parents
	functions map[string][]int // by name
	seen      map[int]bool
}

func (s *search) run() {
	s.inner = map[int][]int{}
	s.functions = map[string][]int{}
	s.seen = map[int]bool{}
	for i, b := range s.blocks {
		s.inner[b.Parent] = append(s.inner[b.Parent], i)
		if b.Kind == instrument.Function {
			s.functions[b.Name] = append(s.functions[b.Name], i)
		}
	}
	for _, i := range s.inner[-1] {
		if s.ran[s.blocks[i].Spot] > 0 {
			s.visit(i)
		}
	}
}

// visit notes the gaps in a block, and in the functions that it mentions. It returns the block's
// size, or 0 if it leaves the block out.
func (s *search) visit(i int) (size int) {
	b := s.blocks[i]
	n := s.ran[b.Spot]
	if s.seen[i] || !s.scope.has(b) || (n == 0 && b.Routine) || (s.isRare(b) && s.isUnasked(b)) {
		return 0
	}
	s.seen[i], size = true, b.Size
	for _, j := range s.inner[i] {
		size += s.visit(j)
	}
	for _, name := range b.Uses {
		for _, j := range s.functions[name] {
			s.visit(j)
		}
	}
	isFirst := b.Parent < 0 || !s.isRare(s.blocks[b.Parent]) ||
		(n == 0 && s.ran[s.blocks[b.Parent].Spot] > 0)
	if s.isRare(b) && isFirst && !b.Routine {
		s.gaps[b.Spot] = Gap{b.Spot, n, size}
	}
	return size
}

// isRare reports whether a block has run in few seeds, or in none.
func (s *search) isRare(b instrument.Block) bool { return s.ran[b.Spot]*rareIn <= s.seeds[b.File] }

// isUnasked reports whether a block's condition, or a function that it calls, belongs to a part of
// the lab that the run has not tested.
func (s *search) isUnasked(b instrument.Block) bool {
	return s.scope.isUnasked(b.Guard) || (b.Kind != instrument.Function &&
		slices.ContainsFunc(b.Uses, func(name string) bool {
			return s.functions[name] != nil && s.scope.isUnasked(name)
		}))
}
