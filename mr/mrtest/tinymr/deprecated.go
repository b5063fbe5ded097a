package tinymr

// Deprecated: Use [AskReply].
type Order = AskReply

// Deprecated: Use [FinishArgs].
type DoneArgs = FinishArgs

// Deprecated: Use [FinishReply].
type DoneReply = FinishReply
