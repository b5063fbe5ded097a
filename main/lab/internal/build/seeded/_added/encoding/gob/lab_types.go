package gob

import "runtime"

// Types are numbered in the order in which a process first encodes them, and the numbers are part
// of the encoding. So a run must not leave its types to the next one.
func init() { runtime.LabRegister("", &types, &idToTypeSlice, &typeInfoMap) }
