// Package mr is MapReduce (Dean and Ghemawat, OSDI'04) with the course's API. Start a job with
// [MakeCoordinator], and give your map and reduce functions to each [Worker]. TOUR.md explains it
// with excerpts of the code.
//
// # A job, as in §3.1 and Figure 1
//
// The paper's master is the [Coordinator] here, as in the course. The user's functions are an
// [App].
//
//  1. The input files are divided into M splits, one for each map task: [Splits], in split.go.
//  2. The coordinator assigns the M map tasks, and then the R reduce tasks, to idle workers:
//     coordinator.go, with the table of tasks in package tasks. A worker asks for a task, executes
//     it and reports: [RunWorker], in worker.go.
//  3. A map worker reads its split and calls Map for each record: maptask.go.
//  4. It partitions the pairs that Map emits into R regions of an intermediate file (package
//     shuffle), and reports to the coordinator, which tells the reduce workers about the file.
//  5. A reduce worker reads its region of all M intermediate files, sorted by key: reducetask.go.
//  6. It calls Reduce for each key and writes the results to a temporary file, which the
//     coordinator renames to the task's output file: commit.go.
//  7. When all tasks are completed, [Coordinator.Done] reports true: job.go.
//
// Unlike in the paper, workers call the coordinator and never the reverse, map workers do the
// sorting, and all files are in one folder that everybody shares (package store).
//
// # Fault tolerance (§3.3)
//
// Workers may be slow, die, come back, or die while writing; messages may be lost, late or
// duplicated; files may be lost or torn. The output is still exactly that of [Sequential].
//
// Worker failure: a busy worker sends heartbeats. If it is silent for a lease, its task becomes
// idle and goes to another worker. A map task whose output is lost or corrupt is re-executed.
//
// Slow and hung tasks: a task that takes much longer than the others of its phase gets a backup on
// an idle worker (§3.6). So does a task that has not read, written or emitted for that long or a
// lease, whichever is longer, even if it has a backup: tasks/extra_stalled.go.
//
// Atomic commit: each attempt at a task has a number of its own, which is part of the names of the
// files that it writes. A file gets its name by a rename, once it is complete. The coordinator
// accepts one attempt per task, so nothing counts twice.
//
// Master failure: with a [Journal], a new coordinator resumes the job: extra_recovery.go.
//
// # Guarantees and limits
//
// Durability: once the coordinator says that the job is over, the output survives crashes and
// power failures. So does the output of each task that a journal lists as completed. The
// coordinator compares each reduce task's output with its checksum before and after it publishes
// the file, and when it resumes the job. It repeats the task of a corrupt file. So it reads all
// output twice, up to 64 files at once, while the workers go on. An empty output's checksum is
// that of a worker which computes none, so it is compared only on resuming. Intermediate files are
// verified block by block before Reduce sees any of their contents.
//
// Mistakes and broken disks: a worker serves one job, and the first worker fixes the job's app. If
// a worker's disk hangs or replies don't reach it, another worker gets its task, too, after a
// lease. A coordinator refuses a damaged journal, and the journal of a job with other input. If a
// write to the journal hangs for a minute, the coordinator stops with that reason. With an
// outdated journal or none, it repeats the forgotten tasks, and keeps its workers.
//
// Input: a file may grow during a job. If it is truncated, edited or replaced, the job fails and
// names it: extra_input.go. main/mr/README.md says what the check misses.
//
// Memory: a worker spills what a map task emits, and a reduce task merges streams, so a job may be
// much larger than its workers' memory. What must fit is one input file, unless the app accepts
// pieces; the values of one key, if the reduce function has the course's signature and so takes
// them as a slice; and the coordinator's table.
//
// Security: over TCP a coordinator and its workers share a token ([Token]). They trust each other;
// access to the files is up to the file system.
//
// The folder: the output of an earlier job, mr-out-*, stays until all output of the new job is
// there, and is then replaced as a whole. A coordinator removes the intermediate files of killed
// jobs, and refuses a job whose input is one of the files that it would remove or replace. Two
// jobs can't use one folder at the same time.
//
// # Running it under faults
//
// From the root of the repository, with more seeds, or with one seed and more faults:
//
//	go test ./mr -v -run TestWordCount -lab.seeds=20
//	go test ./mr -v -run TestWordCount -lab.seed=7 -lab.inject=drop=30%,crash=10s
package mr
