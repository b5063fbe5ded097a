// Package mr is MapReduce (Dean and Ghemawat, OSDI'04) with the course's API.
//
// A coordinator hands out a job's map and reduce tasks; workers ask for them, execute
// them and report. Their files are in a folder that all of them share. Workers may be
// slow, die, come back, or die while writing; messages may be lost, late or duplicated;
// files may be lost or torn. The output is still exactly that of one sequential run.
//
//	tasks        the table of tasks, a pure state machine
//	shuffle      between map and reduce: grouping, sorting, spilling, merging
//	store        the files
//	apps         the course's applications
//	mrtest       the conformance suite
//
// This package has what surrounds them: the coordinator's loop and journal, the worker, and
// two transports, labrpc and net/rpc.
//
// Nothing counts twice: each attempt at a task has a number of its own, which is part of the
// names of the files it writes. A file gets its name by a rename, once it is complete. The
// coordinator accepts one attempt per task, journals that, and only then renames the attempt's
// output to its final name. Only the coordinator does.
//
// What is durable: the output, once the coordinator says that the job is over, and every task
// that a journal says is done, whatever happens to processes and power. By then the file and its
// name are on the disk, and the journal has the checksum of each output. Intermediate files are
// verified block by block before a function sees any of their contents; lost or corrupt ones are
// made again.
//
// Mistakes and broken disks: a worker serves one job. If its disk hangs or replies don't reach it,
// another worker gets its task, too, after a lease. A coordinator refuses a damaged journal, or
// one of a job with other input, and stops with the reason if a write to it hangs for a minute.
// With an outdated journal or none, it repeats the forgotten tasks, and keeps its workers.
//
// Map tasks: one per file. If there are many files, small ones share a task; large files are cut
// if the app allows it. See [Splits].
//
// Memory: a worker spills what a map task emits, and a reduce task merges streams, so a job may be
// much larger than its workers' memory. What must fit is one input file, unless the app accepts
// pieces; the values of one key, if the reduce function has the course's signature and so takes
// them as a slice; and the coordinator's table.
//
// Security: over TCP a coordinator and its workers share a token ([Token]). They trust each other;
// access to the files is up to the file system.
//
// A coordinator that begins a job removes an earlier job's output, mr-out-*, from the folder, and
// the intermediate files of killed jobs. Two jobs can't use one folder at the same time.
package mr
