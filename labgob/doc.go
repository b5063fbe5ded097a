// Package labgob encodes the values of the labs: RPC arguments and replies, persistent
// state and snapshots. It reads and writes the format of [encoding/gob] and follows gob's
// rules. Only exported fields are sent, pointers are flattened, and zero fields are
// omitted. A type that is sent in an interface must be registered. A type that implements
// gob.GobEncoder and gob.GobDecoder, or encoding.BinaryMarshaler and
// encoding.BinaryUnmarshaler, encodes itself.
//
// # Three ways to encode
//
// A [LabEncoder] writes a stream of values for a [LabDecoder] to read. The stream describes
// itself: it defines each type before the first use. It does so only once, so values must
// be read from the beginning and in order. This is the interface of the course.
//
// [Marshal] encodes one value as a stream of its own, for [Unmarshal]. Use it for data that
// must describe itself.
//
// A [Codec] sends no type definitions, because both ends know the type. Its messages are
// small and cheap, and each can be decoded without the others. The simulated network uses
// codecs.
//
// # Why a codec needs no definitions
//
// For a single message, gob spends most of its effort on describing types and on compiling
// a decoder for the description: a one-entry AppendEntries has 48 bytes of value and 173
// bytes of type definitions. If both ends run the same program, each can derive the
// definitions from the Go type, once. A codec keeps no state from the messages it has seen,
// so they can be lost, duplicated and reordered. The concrete type of an interface value is
// found by its registered name.
//
// Both ends must run the same program. For data that another build may read, use
// [Codec.AppendNamed] or a stream.
//
// # Equal values, equal bytes
//
// The simulator compares runs by digests of what was sent and saved, so equal values must
// have equal bytes in every process, with and without -race. Those of encoding/gob do not:
// it sends maps in Go's random iteration order, and it numbers types in the order in which
// the process first used them, so even the size of a message depends on what came before.
// This package sorts map entries by their bytes and numbers types separately for each
// stream.
//
// [Fingerprint] returns a 64-bit hash of any value, even one that cannot be sent.
//
// # Untrusted input
//
// On any input, a decoder returns either an error or a value that the input represents. It
// never panics. Its time and memory are bounded by the size of the input and of the
// receiver's types: it does not trust a length until it has seen the elements. Values
// nested more than 10,000 levels deep, cyclic ones among them, can be neither encoded nor
// decoded. A decoded value shares no memory with the original or with the input.
//
// # Warnings
//
// Three mistakes are hard to find. The package logs a warning through [log/slog]
// the first time it sees each:
//   - a lower-case field in a type that is sent: gob omits the field;
//   - a field beside an embedded type that encodes itself, such as time.Time: the struct inherits
//     that method, so gob sends only the embedded value;
//   - decoding into a variable that is not zero: gob omits zero fields, so old values remain.
//
// A [LossCheck] turns the first two into errors.
//
// # Why this is not a wrapper around encoding/gob
//
// The package uses the type registry and the marshaling interfaces of encoding/gob, but not
// its encoder and decoder. On top of those, canonical bytes and protection against hostile
// input would each take a second pass over every message, and codecs would need pools of
// encoders and decoders, kept in step with every newly registered type. The format itself
// is small. Tests check with random values of random types that both packages can read each
// other's streams.
package labgob
