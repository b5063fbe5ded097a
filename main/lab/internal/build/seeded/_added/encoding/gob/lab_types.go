package gob

import "runtime"

// init registers gob's type tables, so that the test framework resets them between test runs. Gob
// numbers types in the order of their first use, and the numbers are part of the encoding. Without
// the reset, the bytes encoded in one run would depend on earlier runs.
func init() { runtime.LabRegister("", &types, &idToTypeSlice, &typeInfoMap) }
