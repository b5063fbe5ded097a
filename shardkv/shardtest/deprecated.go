package shardtest

import "6.824/labrpc/labtest"

// Deprecated: Use [labtest.Ability].
type Ability = labtest.Ability

// Deprecated: Use [labtest.Machines].
const Machines = labtest.Machines

// Deprecated: Use [labtest.Option].
type Option = labtest.Option

// Deprecated: Use [labtest.Seeds].
func Seeds(n int) Option { return labtest.Seeds(n) }

// Deprecated: Use [labtest.MayLeak].
func MayLeak() Option { return labtest.MayLeak() }

// Deprecated: Use [labtest.MayDiffer].
func MayDiffer() Option { return labtest.MayDiffer() }

// Deprecated: Use [labtest.Can].
func Can(abilities ...Ability) Option { return labtest.Can(abilities...) }
