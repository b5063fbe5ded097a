package consensus

// Deprecated: Use [RequestFailed].
type Lost = RequestFailed
