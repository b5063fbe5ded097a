package main

import "github.com/apache/beam/sdks/v2/go/pkg/beam"

// pipeline returns the job as a pipeline. Beam sends its functions to workers with their exported
// fields, and nothing else. It sends them as JSON, so paths, which need not be UTF-8, are []byte.
//
//	files ─ map ─ group by key ─ reduce ┬ group by partition ─ write ─ group all ─ commit
//	                         partitions ┘
//
// The partitions are an input of their own, so that those without keys get a file, too.
func (j *job) pipeline() *beam.Pipeline {
	p, s := beam.NewPipelineWithRoot()
	partitions := make([]int64, j.out.Reduces)
	for i := range partitions {
		partitions[i] = int64(i)
	}
	app := []byte(resolveApp(j.base, j.app))
	out := j.out
	out.Dir = []byte(resolve(j.base, string(out.Dir)))
	// Without the reshuffle, one worker would map all files.
	files := beam.Reshuffle(s, beam.CreateList(s, j.files))
	mapper := &mapFn{App: app, Base: []byte(j.base), Encoding: j.encoding, Combine: j.combine,
		Out: out}
	pairs := beam.ParDo(s.Scope("Map"), mapper, files)
	lines := beam.ParDo(s.Scope("Reduce"), &reduceFn{App: app, Reduces: out.Reduces},
		beam.GroupByKey(s, pairs))
	all := beam.ParDo(s.Scope("Partitions"), partitionFn, beam.CreateList(s, partitions))
	written := beam.ParDo(s.Scope("Write"), &writeFn{Out: out}, beam.CoGroupByKey(s, all, lines))
	beam.ParDo0(s.Scope("Commit"), &commitFn{Out: out, Unattended: j.engine.mode != attended},
		beam.GroupByKey(s, written))
	return p
}
