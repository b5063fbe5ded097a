// Package reach finds coverage gaps: the blocks of a user's code that a test run executed rarely
// or never. A block is a list of statements, such as the body of a function or of an if statement.
package reach

import (
	"cmp"
	"maps"
	"slices"

	"6.824/labrpc/labtest/cover"
	"6.824/main/lab/internal/build/instrument"
	"6.824/main/lab/internal/run/runner"
)

// A block is rare if at most one in rarityFactor seeds executes it.
const rarityFactor = 100

// noParent is the parent index of a block that is the body of a declared function.
const noParent = -1

// A Gap is a block that few or no seeds executed.
type Gap struct {
	instrument.Spot     // the block's source position and kind
	Seeds           int // upper bound on the number of seeds that executed the block
	size            int // number of statements with an effect, including those in nested blocks
}

// Gaps returns the coverage gaps of a run, largest first. tallies holds the results of each
// scenario. It omits the gaps inside other gaps, and dead code that no executed function refers
// to. It returns nil if coverage data is missing for any seed.
func Gaps(tallies []*runner.Tally) []Gap {
	if slices.ContainsFunc(tallies, lacksCoverageData) {
		return nil
	}

	talliesByBinary := map[string][]*runner.Tally{}
	for _, tally := range tallies {
		if tally.Done > 0 {
			path := tally.Job.Binary.Path
			talliesByBinary[path] = append(talliesByBinary[path], tally)
		}
	}

	total := sumCoverage(tallies)
	gaps := map[instrument.Spot]Gap{}
	for _, binaryTallies := range talliesByBinary {
		maps.Copy(gaps, newGapFinder(binaryTallies, total).find())
	}

	return slices.SortedFunc(maps.Values(gaps), func(a, b Gap) int {
		return cmp.Or(
			cmp.Compare(b.size, a.size),
			cmp.Compare(a.File, b.File),
			cmp.Compare(a.Line, b.Line),
			cmp.Compare(a.Kind, b.Kind),
		)
	})
}

// lacksCoverageData reports whether a seed did not report its coverage, or the binary has more
// blocks than can be tracked.
func lacksCoverageData(tally *runner.Tally) bool {
	return tally.CoverageSeeds < tally.Done || len(tally.Job.Binary.Blocks) > cover.Capacity
}

// coverage holds the execution counts of a whole run.
type coverage struct {
	seedsByBlock map[instrument.Spot]int // number of seeds that executed each block
	seedsByFile  map[string]int          // number of seeds whose binary contained each file
}

// sumCoverage adds up the coverage of all test binaries. One package can be in several binaries:
// for example, the tests of a key/value store also execute its Raft.
func sumCoverage(tallies []*runner.Tally) coverage {
	total := coverage{seedsByBlock: map[instrument.Spot]int{}, seedsByFile: map[string]int{}}
	for _, tally := range tallies {
		files := map[string]bool{}
		for i, block := range tally.Job.Binary.Blocks {
			total.seedsByBlock[block.Spot] += tally.Coverage[i]
			files[block.File] = true
		}
		for file := range files {
			total.seedsByFile[file] += tally.Done
		}
	}
	return total
}

// wasExecuted reports whether any seed executed block.
func (c coverage) wasExecuted(block instrument.Block) bool {
	return c.seedsByBlock[block.Spot] > 0
}

// isRare reports whether few or no seeds executed block.
func (c coverage) isRare(block instrument.Block) bool {
	return c.seedsByBlock[block.Spot]*rarityFactor <= c.seedsByFile[block.File]
}

// A gapFinder does a depth-first search for gaps in one test binary. It identifies each block by
// its index in blocks.
type gapFinder struct {
	coverage
	scope     scope
	blocks    []instrument.Block
	children  map[int][]int    // nested blocks, keyed by their parent
	functions map[string][]int // function bodies, keyed by function name

	visited map[int]bool
	gaps    map[instrument.Spot]Gap
}

// newGapFinder returns a finder for the binary to which all the tallies belong.
func newGapFinder(tallies []*runner.Tally, total coverage) *gapFinder {
	f := &gapFinder{
		coverage:  total,
		scope:     newScope(tallies),
		blocks:    tallies[0].Job.Binary.Blocks,
		children:  map[int][]int{},
		functions: map[string][]int{},
		visited:   map[int]bool{},
		gaps:      map[instrument.Spot]Gap{},
	}
	for i, block := range f.blocks {
		f.children[block.Parent] = append(f.children[block.Parent], i)
		if block.Kind == instrument.Function {
			f.functions[block.Name] = append(f.functions[block.Name], i)
		}
	}
	return f
}

// find returns the gaps that are reachable from the functions that were executed.
func (f *gapFinder) find() map[instrument.Spot]Gap {
	for _, function := range f.children[noParent] {
		if f.wasExecuted(f.blocks[function]) {
			f.visit(function)
		}
	}
	return f.gaps
}

// visit records the gaps in a block and in the functions that the block refers to. It returns the
// block's statement count, including nested blocks, or 0 if the block is irrelevant or was already
// visited.
func (f *gapFinder) visit(index int) int {
	block := f.blocks[index]
	if f.visited[index] || f.isIrrelevant(block) {
		return 0
	}
	f.visited[index] = true

	size := block.Size
	for _, child := range f.children[index] {
		size += f.visit(child)
	}
	for _, name := range block.Uses {
		for _, function := range f.functions[name] {
			f.visit(function)
		}
	}

	if f.startsGap(block) {
		f.gaps[block.Spot] = Gap{Spot: block.Spot, Seeds: f.seedsByBlock[block.Spot], size: size}
	}
	return size
}

// isIrrelevant reports whether the run was not expected to execute block.
func (f *gapFinder) isIrrelevant(block instrument.Block) bool {
	if !f.scope.contains(block) {
		return true
	}
	// Routine is set for a block that only logs, asserts or handles a fatal error.
	if block.Routine && !f.wasExecuted(block) {
		return true
	}
	return f.isRare(block) && f.belongsToUntestedFeature(block)
}

// startsGap reports whether block is a gap that is not already reported as part of its parent.
func (f *gapFinder) startsGap(block instrument.Block) bool {
	if block.Routine || !f.isRare(block) {
		return false
	}
	if block.Parent == noParent {
		return true
	}

	parent := f.blocks[block.Parent]
	if !f.isRare(parent) {
		return true
	}
	// Code that never ran is worth reporting even inside a block that ran rarely.
	return f.wasExecuted(parent) && !f.wasExecuted(block)
}

// belongsToUntestedFeature reports whether the block's condition, or a function that the block
// calls, mentions a feature that the run did not test, such as snapshots.
func (f *gapFinder) belongsToUntestedFeature(block instrument.Block) bool {
	if f.scope.mentionsUntestedFeature(block.Guard) {
		return true
	}
	if block.Kind == instrument.Function {
		return false
	}
	return slices.ContainsFunc(block.Uses, func(name string) bool {
		return f.functions[name] != nil && f.scope.mentionsUntestedFeature(name)
	})
}
