package mr

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"iter"

	"6.824/mr/internal/fingerprint"
	"6.824/mr/internal/records"
	"6.824/mr/store"
	"6.824/mr/tasks"
)

// The input reader (§4.4): it divides a split into records. On the way it decodes files, and checks
// that they do not change (extra_input.go).

// record is the text for one call of Map. Its two numbers agree in the first piece of a split.
type record struct {
	file, text string
	piece      Piece

	// stable is what the worker reports. It stays the same if the file of an earlier piece grows.
	stable int64
	// running counts through all pieces. Journals up to version 3 name records by it.
	running int64
}

// recordsPerPiece is the distance between the stable numbers of the pieces' first records.
const recordsPerPiece = 1 << 40

// readSplit yields the records of a map task's input, each valid until the next. It ends after an
// error, which is errVoid if the attempt has become void.
func (w *worker) readSplit(at *attempt) iter.Seq2[*record, error] {
	return func(yield func(*record, error) bool) {
		next := new(record)
		for i, piece := range at.input {
			version := new(fingerprint.Fingerprint)
			if i < len(at.fingerprints) { // a user's own coordinator sends none
				version = &at.fingerprints[i]
			}
			next.file = piece.File
			next.piece, next.stable = piece, int64(i)*recordsPerPiece
			for text, err := range w.readPiece(at.task, piece, version) {
				next.text = text
				if more := yield(next, err); !more || err != nil {
					return
				}
				next.stable++
				next.running++
			}
			if at.ctx.Err() != nil {
				yield(nil, errVoid)
				return
			}
		}
	}
}

// readPiece yields the records of a piece. It checks the file against version, and updates that.
func (w *worker) readPiece(t *Task, piece Piece, version *fingerprint.Fingerprint) records.Seq {
	return func(yield func(string, error) bool) {
		f, err := w.Input(piece.File)
		if err != nil {
			yield("", failed(tasks.Function,
				fmt.Errorf("can't open the input %s: %w", piece.File, err)))
			return
		}
		defer f.Close()
		if err := w.readOpenPiece(t, piece, f, version, yield); err != nil {
			kind := tasks.Function
			if errors.Is(err, fingerprint.ErrChanged) {
				kind = tasks.Fatal
			}
			yield("", failed(kind, fmt.Errorf("can't read the input %v: %w", piece, err)))
		}
	}
}

// readOpenPiece is the part of readPiece that has the open file. It returns its error, and yields
// only records.
func (w *worker) readOpenPiece(t *Task, piece Piece, f store.Source,
	version *fingerprint.Fingerprint, yield func(string, error) bool) error {
	f, err := fingerprint.Cache(f)
	if err != nil {
		return err
	}
	undecoded := version.Undecoded
	if *version, err = w.checkInput(piece, f, *version); err != nil {
		return err
	}
	input, err := w.App.pieceRecords(t, piece, fingerprint.Prefix(f, version.Mapped), undecoded)
	if err != nil {
		return err
	}
	size := 0
	for text, err := range input {
		if err != nil {
			return err
		}
		size += len(text)
		if more := yield(text, nil); !more {
			return nil
		}
	}
	t.Count("map input bytes", int64(size))
	return version.Check(f) // the file may have been overwritten while it was read
}

// pieceRecords returns the records of a piece of the file f. Decoding can't begin in the middle of
// a file. So if the app decodes f, the first piece has all records, and the other pieces have
// none. That would lose or repeat text if another piece has been mapped undecoded.
func (app App) pieceRecords(t *Task, p Piece, f store.Source,
	undecoded bool) (records.Seq, error) {
	text, err := app.decode(t, p.File, io.NewSectionReader(f, 0, f.Size()))
	format := app.recordFormat()
	switch {
	case err != nil:
		return nil, err
	case text != nil && undecoded:
		return nil, errors.New("an earlier release has mapped a piece of it without decoding. " +
			"Resume the job with the -encoding that it began with (raw, if its release had no " +
			"such flag), or remove the journal to start over")
	case text != nil && p.From > 0:
		return records.None, nil
	case text != nil:
		return format.OfStream(text), nil
	case p.From != 0:
		format.TrimBOM = false // only the start of a file has a byte order mark
	}
	contents, err := p.read(f)
	return format.OfString(contents), err
}

// read returns the contents of the piece, from its open file.
func (p Piece) read(f store.Source) (string, error) {
	if p.whole() {
		return records.ReadAll(f)
	}
	return records.ReadRange(f, p.From, p.To)
}

// recordFormat returns how the app's input is divided into records.
func (app App) recordFormat() records.Format {
	return records.Format{Lines: app.Lines, Batches: app.Pieces, TrimBOM: app.Decode != nil}
}

// decode returns the converted text of a file, or nil if the file's bytes are mapped as they are.
func (app App) decode(t *Task, file string, r io.Reader) (io.Reader, error) {
	if app.Decode == nil {
		return nil, nil
	}
	return app.Decode(t, file, bufio.NewReader(r))
}
