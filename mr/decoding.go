package mr

import (
	"fmt"
	"maps"
	"strings"

	"6.824/mr/tasks"
)

// The first piece of a decoded file has all of its text. So if only some pieces of a file were
// decoded, text would be lost or mapped twice. The first piece that is accepted decides for all.

// decodedPrefix and a file's name make the counter by which a task says that it treated a piece
// as decoded. As a counter it is in the journal, and absent from those that predate decoding.
const decodedPrefix = "mr: decoded piece of "

// checkDecoding returns a report as it is, or as a failure if it would be accepted although it
// disagrees with earlier ones on whether a file is decoded.
func (c *Coordinator) checkDecoding(r *ReportArgs) *ReportArgs {
	holder := c.table.Holder(r.ID, r.Attempt)
	valid := r.Job == c.job.ID && holder != "" && holder == r.Worker
	if !valid || !r.OK || r.ID.Phase != tasks.Map {
		return r
	}
	err := c.noteDecoding(r.ID.N, r.Counters)
	if err == nil {
		return r
	}
	refused := *r
	refused.OK = false
	refused.Failure = tasks.Failure{Kind: tasks.Function, Record: -1, Reason: err.Error()}
	return &refused
}

// noteDecoding records which files map task m has decoded, unless an earlier task disagrees.
func (c *Coordinator) noteDecoding(m int, counters map[string]int64) error {
	files := map[string]bool{}
	for _, p := range c.cfg.Splits[m] {
		if p.whole() {
			continue
		}
		files[p.File] = counters[decodedPrefix+p.File] > 0
		if decoded, known := c.decoded[p.File]; known && decoded != files[p.File] {
			how := "mapped as raw bytes, and this one was decoded"
			if decoded {
				how = "decoded, and this one was mapped as raw bytes"
			}
			return fmt.Errorf("an earlier piece of %s was %s. Give all workers the -encoding "+
				"that the job began with (raw, if its release had no such flag), or start over "+
				"without the journal", p.File, how)
		}
	}
	if c.decoded == nil {
		c.decoded = map[string]bool{}
	}
	maps.Copy(c.decoded, files)
	return nil
}

// withoutDecoding removes the counters of decoded pieces, which are not for users.
func withoutDecoding(counters map[string]int64) map[string]int64 {
	maps.DeleteFunc(counters, func(name string, _ int64) bool {
		return strings.HasPrefix(name, decodedPrefix)
	})
	return counters
}
