package textfile

import "bytes"

// binaryFormats lists common binary file formats by their magic bytes.
var binaryFormats = []struct {
	offset      int // position of the magic bytes in the file
	magic       string
	description string
}{
	{magic: "\x1f\x8b\x08", description: "a gzip archive: unpack it first"},
	{magic: "PK\x03\x04", description: "a zip archive: unpack it first"},
	{magic: "\xfd7zXZ\x00", description: "an xz archive: unpack it first"},
	{magic: "\x28\xb5\x2f\xfd", description: "a zstd archive: unpack it first"},
	{offset: 4, magic: "1AY&SY", description: "a bzip2 archive: unpack it first"},
	{offset: 257, magic: "ustar\x00", description: "a tar archive: unpack it first"},
	{offset: 257, magic: "ustar  \x00", description: "a tar archive: unpack it first"},
	{magic: "%PDF-", description: "a PDF document"},
	{magic: "SQLite format 3\x00", description: "an SQLite database"},
	{magic: "\x7fELF", description: "a program"},
}

// Binary detects whether the file whose first bytes are head has a common binary format. It
// returns a description for an error message, such as "a zip archive: unpack it first", or "" if
// it recognizes no format.
func Binary(head []byte) string {
	for _, f := range binaryFormats {
		if f.offset <= len(head) && bytes.HasPrefix(head[f.offset:], []byte(f.magic)) {
			return f.description
		}
	}
	return ""
}
