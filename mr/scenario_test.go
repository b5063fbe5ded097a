package mr_test

import "testing"

func TestNoScenarioIsSkipped(t *testing.T) {
	for _, sc := range suite.Scenarios {
		if sc.Skip != "" {
			t.Errorf("%s: %s", sc.Name, sc.Skip)
		}
	}
}

// Nothing fails: the output is that of a sequential run.
// The body is in mrtest/scenarios.go: func plain.
func TestWordCount(t *testing.T) { suite.Test(t) }

// A single file, and more workers and reduce tasks than there is work for.
// The body is in mrtest/scenarios.go: func plain.
func TestMoreWorkersThanTasks(t *testing.T) { suite.Test(t) }

// One file, one reduce task, one worker.
// The body is in mrtest/scenarios.go: func plain.
func TestOneOfEach(t *testing.T) { suite.Test(t) }

// Map tasks run in parallel.
// The body is in mrtest/scenarios.go: func course.
func TestMapParallelism(t *testing.T) { suite.Test(t) }

// Reduce tasks run in parallel.
// The body is in mrtest/scenarios.go: func course.
func TestReduceParallelism(t *testing.T) { suite.Test(t) }

// 8 map tasks take 2 to 5 s each: Map is called 8 times.
// The body is in mrtest/scenarios.go: func jobCount.
func TestJobCount(t *testing.T) { suite.Test(t) }

// No worker exits while the last reduce task runs.
// The body is in mrtest/scenarios.go: func earlyExit.
func TestEarlyExit(t *testing.T) { suite.Test(t) }

// Workers crash or hang in one of eight calls.
// The body is in mrtest/scenarios.go: func crash.
func TestCrash(t *testing.T) { suite.Test(t) }

// Messages are lost, duplicated, late and out of order (MapReduce §3.3).
// The body is in mrtest/workers.go: func lossy.
func TestLossyNetwork(t *testing.T) { suite.Test(t) }

// Machines crash during their n-th write, for every n, and may lose unsynced files (MapReduce
// §3.3).
// The body is in mrtest/workers.go: func crashAtEveryWrite.
func TestCrashAtEveryWrite(t *testing.T) { suite.Test(t) }

// Machines crash when their n-th request or its reply arrives, for every n (MapReduce §3.3).
// The body is in mrtest/workers.go: func crashAtEveryMessage.
func TestCrashAtEveryMessage(t *testing.T) { suite.Test(t) }

// Half of the messages arrive twice, which repeats no task (MapReduce §3.3).
// The body is in mrtest/late.go: func doubled.
func TestDoubledMessages(t *testing.T) { suite.Test(t) }

// Tasks take longer than the timeout of a worker, and none is repeated (MapReduce §3.3).
// The body is in mrtest/workers.go: func longTasks.
func TestLongTasks(t *testing.T) { suite.Test(t) }

// Workers pause until somebody else has done their task, and then go on (MapReduce §3.3).
// The body is in mrtest/attempts.go: func zombies.
func TestZombies(t *testing.T) { suite.Test(t) }

// Requests arrive again, up to 15 s later (MapReduce §3.3).
// The body is in mrtest/late.go: func lateMessages.
func TestLateMessages(t *testing.T) { suite.Test(t) }

// Intermediate files disappear while they are needed (MapReduce §3.3).
// The body is in mrtest/files.go: func files.
func TestLostFiles(t *testing.T) { suite.Test(t) }

// Intermediate files are truncated, or a bit flips in them (MapReduce §3.3).
// The body is in mrtest/files.go: func files.
func TestTornFiles(t *testing.T) { suite.Test(t) }

// A bit flips in every intermediate file: no key is skipped as a bad record (MapReduce §3.3).
// The body is in mrtest/files.go: func bitRot.
func TestBitRot(t *testing.T) { suite.Test(t) }

// For 12 s, output files can't be created (MapReduce §3.3).
// The body is in mrtest/files.go: func outputsRefused.
func TestOutputsRefused(t *testing.T) { suite.Test(t) }

// The power fails during the coordinator's n-th write, for every n, and after the job: nothing
// that was done is lost (MapReduce §3.3).
// The body is in mrtest/coordinators.go: func powerFails.
func TestPowerFailure(t *testing.T) { suite.Test(t) }

// A worker dies after the map phase, and its files are gone with it (MapReduce §3.3).
// The body is in mrtest/files.go: func localDisks.
func TestLocalDisks(t *testing.T) { suite.Test(t) }

// Files can be created, but every other write fails.
// The body is in mrtest/files.go: func fullDisks.
func TestFullDisks(t *testing.T) { suite.Test(t) }

// Some disks fail all writes for a while, and then all disks do.
// The body is in mrtest/files.go: func failingDisks.
func TestFailingDisks(t *testing.T) { suite.Test(t) }

// Each write takes up to a second, also the coordinator's.
// The body is in mrtest/files.go: func slowDisks.
func TestSlowDisks(t *testing.T) { suite.Test(t) }

// A worker's latest file disappears while the worker reports it (MapReduce §3.3).
// The body is in mrtest/files.go: func lostOnReport.
func TestLostOnReport(t *testing.T) { suite.Test(t) }

// All workers but one die for good (MapReduce §3.3).
// The body is in mrtest/workers.go: func oneLives.
func TestOneWorkerLives(t *testing.T) { suite.Test(t) }

// A random mix of all faults (MapReduce §3.3).
// The body is in mrtest/workers.go: func swarm.
func TestSwarm(t *testing.T) { suite.Test(t) }

// The coordinator crashes during its n-th write, for every n, and no completed task is repeated
// (MapReduce §3.3).
// The body is in mrtest/coordinators.go: func coordinatorCrash.
func TestCoordinatorCrash(t *testing.T) { suite.Test(t) }

// The coordinator crashes while it renames the n-th output file, for every n (MapReduce §3.3).
// The body is in mrtest/coordinators.go: func crashAtCommit.
func TestCrashAtCommit(t *testing.T) { suite.Test(t) }

// The coordinator crashes at any time, again and again (MapReduce §3.3).
// The body is in mrtest/coordinators.go: func coordinatorRestarts.
func TestCoordinatorRestarts(t *testing.T) { suite.Test(t) }

// A worker pauses in Map while the coordinator crashes and another worker repeats the task; it
// goes on while that output is reduced (MapReduce §3.3).
// The body is in mrtest/coordinators.go: func zombieAfterCrash.
func TestZombieAfterCrash(t *testing.T) { suite.Test(t) }

// One worker is ten times slower than the others: the job takes at most half as long again
// (MapReduce §3.6).
// The body is in mrtest/refinements.go: func straggler.
func TestStraggler(t *testing.T) { suite.Test(t) }

// All reduce tasks read the same attempt at a map task, even if Map is not deterministic
// (MapReduce §3.3).
// The body is in mrtest/refinements.go: func attemptsDoNotMix.
func TestAttemptsDoNotMix(t *testing.T) { suite.Test(t) }

// A record at which Map panics is skipped (MapReduce §4.6).
// The body is in mrtest/refinements.go: func badRecords.
func TestBadRecords(t *testing.T) { suite.Test(t) }

// A record that kills every worker that reads it is skipped (MapReduce §4.6).
// The body is in mrtest/refinements.go: func badRecords.
func TestDeadlyRecords(t *testing.T) { suite.Test(t) }

// Map tasks run where their input is (MapReduce §3.4).
// The body is in mrtest/refinements.go: func locality.
func TestLocality(t *testing.T) { suite.Test(t) }

// Keys and values have quotes, newlines, percent signs, umlauts or 70,000 bytes.
// The body is in mrtest/scenarios.go: func plain.
func TestAnyStrings(t *testing.T) { suite.Test(t) }

// Each phase takes longer than any timeout, but no task does: none is repeated.
// The body is in mrtest/scenarios.go: func longJob.
func TestLongJob(t *testing.T) { suite.Test(t) }

// A worker crashes before the first file operation of a task, the next one before the second, and
// so on (MapReduce §3.3).
// The body is in mrtest/workers.go: func crashAtEveryStep.
func TestCrashAtEveryStep(t *testing.T) { suite.Test(t) }

// All requests so far arrive again while the last task of a phase runs, and after the job
// (MapReduce §3.3).
// The body is in mrtest/late.go: func repeatedRequests.
func TestRepeatedRequests(t *testing.T) { suite.Test(t) }

// A worker pauses before it writes, and writes while others read the files of its task (MapReduce
// §3.3).
// The body is in mrtest/attempts.go: func zombieWrites.
func TestZombieWrites(t *testing.T) { suite.Test(t) }

// A coordinator gets all requests of a job at once (for the race detector).
// The body is in mrtest/late.go: func concurrentCalls.
func TestConcurrentCalls(t *testing.T) { suite.Test(t) }

// Two workers write the output of the same task at the same time, and one is some file operations
// ahead (MapReduce §3.3).
// The body is in mrtest/attempts.go: func racingAttempts.
func TestRacingAttempts(t *testing.T) { suite.Test(t) }

// Goroutines stall while workers ask and report at the same time (MapReduce §3.3).
// The body is in mrtest/stalls.go: func stalled.
func TestStalls(t *testing.T) { suite.Test(t) }

// A worker's disk hangs in the only map task, while its heartbeats go on.
// The body is in mrtest/operational.go: func hungWorker.
func TestHungWorker(t *testing.T) { suite.Test(t) }

// One worker can't write while the other is busy with a long task.
// The body is in mrtest/operational.go: func oneFullDisk.
func TestOneFullDisk(t *testing.T) { suite.Test(t) }

// The coordinator's disk hangs: it stops with an error, and another resumes.
// The body is in mrtest/operational.go: func hungJournal.
func TestHungJournal(t *testing.T) { suite.Test(t) }

// A bit of the journal flips: the coordinator does not start.
// The body is in mrtest/operational.go: func rottenJournal.
func TestRottenJournal(t *testing.T) { suite.Test(t) }

// A job begins again without its journal: the workers go on.
// The body is in mrtest/operational.go: func jobRestarted.
func TestJobRestarted(t *testing.T) { suite.Test(t) }

// Another job begins at the coordinator's address: the old workers leave.
// The body is in mrtest/operational.go: func jobReplaced.
func TestJobReplaced(t *testing.T) { suite.Test(t) }

// A random mix of late messages and of hung, rotten, wiped and outdated disks; then only the
// coordinator and one worker are healed.
// The body is in mrtest/operational.go: func operationalSwarm.
func TestMishaps(t *testing.T) { suite.Test(t) }

// Only with -race.

// Goroutines run freely while workers ask, report and time out.
// The body is in mrtest/stalls.go: func seekRaces.
func TestDataRaces(t *testing.T) { suite.Test(t) }
