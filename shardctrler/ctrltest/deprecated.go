package ctrltest

import "6.824/labrpc/labtest"

// Deprecated: Use [labtest.Option].
type Option = labtest.Option

// Deprecated: Use [labtest.Seeds].
func Seeds(n int) Option { return labtest.Seeds(n) }

// Deprecated: Use [labtest.MayLeak].
func MayLeak() Option { return labtest.MayLeak() }

// Deprecated: Use [labtest.MayDiffer].
func MayDiffer() Option { return labtest.MayDiffer() }

// Deprecated: Use labtest.Can(labtest.Machines).
func Machines() Option { return labtest.Can(labtest.Machines) }
