package clerk

import "context"

// WaitForDisks is the former name of [WithRetryUntilRepaired].
//
// Deprecated: Use [WithRetryUntilRepaired].
func WaitForDisks(ctx context.Context) context.Context { return WithRetryUntilRepaired(ctx) }

// Complain is the former name of [LogError].
//
// Deprecated: Use [LogError].
func Complain(err error, what string, about ...any) { LogError(err, what, about...) }
