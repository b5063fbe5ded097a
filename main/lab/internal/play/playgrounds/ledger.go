//go:build !part || part_ledger

package playgrounds

import "6.824/main/lab/internal/play/ledgerplay"

// The playground of the proof-of-work ledger is large enough to have its own package.
func init() { All["ledger"] = ledgerplay.Start }
