// Package stored tests that the disks of each release's services open. testdata has a folder per
// release, which that release's code wrote. To add one, copy cluster_test.go and write_test.go
// into a folder of the release, and run there:
//
//	go test -run 'TestWrite$' -write DIR
//
// TestWriteCommands and TestWriteUnsaved write testdata/commands and testdata/unsaved likewise.
package stored
