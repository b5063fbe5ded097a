package testbin

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/shell"
)

// Unwritten returns the flag that makes a binary's runs do without a part of the lab.
func Unwritten(part contract.Part) string { return "-lab.unwritten=" + string(part) }

// Leaving returns the binary with runs that do without some parts, written or not. Its Again must
// be a lab run.
func (b Binary) Leaving(parts []contract.Part) Binary {
	b.Flags = slices.Clone(b.Flags)
	b.Without = slices.Concat(b.Without, parts)
	b.Written = slices.Clip(b.Written)
	before := len(b.Written)
	for _, part := range parts {
		if !slices.Contains(b.Flags, Unwritten(part)) {
			b.Flags = append(b.Flags, Unwritten(part))
			b.Written = append(b.Written, part)
		}
	}
	b.Again += WithoutFlag(b.Written[before:])
	return b
}

// WithoutFlag returns a space and the flag of lab run that leaves out some parts, or "" for none.
func WithoutFlag(parts []contract.Part) (flag string) {
	separator := " -without "
	for _, part := range parts {
		flag = flag + separator + string(part)
		separator = ","
	}
	return flag
}

// Adding returns the binary with runs that have added faults.
func (b Binary) Adding(faults fault.Added) Binary {
	b.Added = faults.String()
	if b.Added == "" {
		return b
	}
	b.Flags = append(slices.Clip(b.Flags), "-lab.inject="+b.Added)
	if b.Again != "" {
		b.Again += " -inject " + shell.Quote(b.Added)
	}
	return b
}
