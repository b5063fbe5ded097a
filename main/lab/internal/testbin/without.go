package testbin

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// Unwritten returns the flag that makes a binary's runs do without a part of the lab.
func Unwritten(part contract.Part) string { return "-lab.unwritten=" + string(part) }

// Leaving returns the binary with runs that do without some parts, written or not. Its Again must
// be a lab run.
func (b Binary) Leaving(parts []contract.Part) Binary {
	b.Flags, b.Without = slices.Clone(b.Flags), slices.Concat(b.Without, parts)
	var written []string
	for _, part := range parts {
		if !slices.Contains(b.Flags, Unwritten(part)) {
			b.Flags, written = append(b.Flags, Unwritten(part)), append(written, string(part))
			b.Written = append(slices.Clip(b.Written), part)
		}
	}
	if written != nil {
		b.Again += " -without " + strings.Join(written, ",")
	}
	return b
}
