package mr_test

import "testing"

func TestNoScenarioIsSkipped(t *testing.T) {
	for _, sc := range suite.Scenarios {
		if sc.Skip != "" {
			t.Errorf("%s: %s", sc.Name, sc.Skip)
		}
	}
}

func TestWordCount(t *testing.T)            { suite.Test(t) }
func TestMoreWorkersThanTasks(t *testing.T) { suite.Test(t) }
func TestOneOfEach(t *testing.T)            { suite.Test(t) }
func TestMapParallelism(t *testing.T)       { suite.Test(t) }
func TestReduceParallelism(t *testing.T)    { suite.Test(t) }
func TestJobCount(t *testing.T)             { suite.Test(t) }
func TestEarlyExit(t *testing.T)            { suite.Test(t) }
func TestCrash(t *testing.T)                { suite.Test(t) }
func TestLossyNetwork(t *testing.T)         { suite.Test(t) }
func TestCrashAtEveryWrite(t *testing.T)    { suite.Test(t) }
func TestCrashAtEveryMessage(t *testing.T)  { suite.Test(t) }
func TestDoubledMessages(t *testing.T)      { suite.Test(t) }
func TestLongTasks(t *testing.T)            { suite.Test(t) }
func TestZombies(t *testing.T)              { suite.Test(t) }
func TestLateMessages(t *testing.T)         { suite.Test(t) }
func TestLostFiles(t *testing.T)            { suite.Test(t) }
func TestTornFiles(t *testing.T)            { suite.Test(t) }
func TestBitRot(t *testing.T)               { suite.Test(t) }
func TestOutputsRefused(t *testing.T)       { suite.Test(t) }
func TestPowerFailure(t *testing.T)         { suite.Test(t) }
func TestLocalDisks(t *testing.T)           { suite.Test(t) }
func TestFullDisks(t *testing.T)            { suite.Test(t) }
func TestFailingDisks(t *testing.T)         { suite.Test(t) }
func TestSlowDisks(t *testing.T)            { suite.Test(t) }
func TestLostOnReport(t *testing.T)         { suite.Test(t) }
func TestOneWorkerLives(t *testing.T)       { suite.Test(t) }
func TestSwarm(t *testing.T)                { suite.Test(t) }
func TestCoordinatorCrash(t *testing.T)     { suite.Test(t) }
func TestCrashAtCommit(t *testing.T)        { suite.Test(t) }
func TestCoordinatorRestarts(t *testing.T)  { suite.Test(t) }
func TestZombieAfterCrash(t *testing.T)     { suite.Test(t) }
func TestStraggler(t *testing.T)            { suite.Test(t) }
func TestAttemptsDoNotMix(t *testing.T)     { suite.Test(t) }
func TestBadRecords(t *testing.T)           { suite.Test(t) }
func TestDeadlyRecords(t *testing.T)        { suite.Test(t) }
func TestLostAnnouncements(t *testing.T)    { suite.Test(t) }
func TestLocality(t *testing.T)             { suite.Test(t) }
func TestAnyStrings(t *testing.T)           { suite.Test(t) }
func TestLongJob(t *testing.T)              { suite.Test(t) }
func TestCrashAtEveryStep(t *testing.T)     { suite.Test(t) }
func TestRepeatedRequests(t *testing.T)     { suite.Test(t) }
func TestZombieWrites(t *testing.T)         { suite.Test(t) }
func TestConcurrentCalls(t *testing.T)      { suite.Test(t) }
func TestRacingAttempts(t *testing.T)       { suite.Test(t) }

func TestStalls(t *testing.T) { suite.Test(t) }

func TestHungWorker(t *testing.T)    { suite.Test(t) }
func TestOneFullDisk(t *testing.T)   { suite.Test(t) }
func TestHungJournal(t *testing.T)   { suite.Test(t) }
func TestRottenJournal(t *testing.T) { suite.Test(t) }
func TestJobRestarted(t *testing.T)  { suite.Test(t) }
func TestJobReplaced(t *testing.T)   { suite.Test(t) }
func TestMishaps(t *testing.T)       { suite.Test(t) }

// Only with -race.

func TestDataRaces(t *testing.T) { suite.Test(t) }
