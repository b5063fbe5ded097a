//go:build !part || part_ledger

package playgrounds

import "6.824/main/lab/internal/play/ledgerplay"

func init() {
	All["ledger"] = ledgerplay.Start
}
