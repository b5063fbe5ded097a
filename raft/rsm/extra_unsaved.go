package rsm

import (
	"fmt"
	"reflect"

	"6.824/labgob"
)

// A session keeps its last result, which may be one that can't be encoded, such as an error of
// errors.New, or one that would lose a field. That must not prevent snapshots. So a snapshot leaves
// the result out, and lists its request as unsaved. The session itself stays: all replicas must
// agree on which requests they execute. Only a retry of that request is answered differently, with
// errUnsaved. The same goes for a result that does not fit the machine's next version.

// envelopeWithUnsaved is the version of a snapshot that lists such requests, but no fields. Data
// with neither keeps envelopeVersion.
const envelopeWithUnsaved = 5

var errUnsaved = fmt.Errorf("%w: it was executed, but its result could not be kept", ErrStale)

func (s *Session[Result]) lastRequest() Request { return Request{s.ID, s.Seq} }

// markUnsaved records the requests whose results a snapshot has left out.
func (ss *Sessions[Result]) markUnsaved(requests []Request) {
	for _, r := range requests {
		ss.unsaved.Set(r.Session, r.Seq)
	}
}

func (ss *Sessions[Result]) isUnsaved(r Request) bool {
	seq, listed := ss.unsaved.Get(r.Session)
	return listed && seq == r.Seq
}

// checkSaved returns errUnsaved if the table lacks the result of a session's last request.
func (ss *Sessions[Result]) checkSaved(last Request) error {
	if ss.isUnsaved(last) {
		return errUnsaved
	}
	return nil
}

// partialEnvelope is envelope without the results that can't be encoded.
func partialEnvelope[Result any](
	h header, m machineType, sessions *Sessions[Result], size int,
) (before, after []byte, err error) {
	snap := snapshot[Result]{Type: m.hash, Fields: m.fields}
	zeroFits := canEncode(Session[Result]{})
	for session := range sessions.Since(0) {
		last := session.lastRequest()
		if !zeroFits || sessions.isUnsaved(last) || !canEncode(session) {
			var none Result
			session.Last = none
			snap.Unsaved = append(snap.Unsaved, last)
		}
		snap.Sessions = append(snap.Sessions, session)
	}
	if !zeroFits {
		return withZeroResults[noResult](snap).encodeAround(h, size)
	}
	return snap.encodeAround(h, size)
}

func canEncode[Result any](session Session[Result]) bool {
	codec, err := labgob.CodecFor(reflect.TypeOf(session))
	if err == nil {
		_, err = codec.AppendNamed(nil, session)
	}
	return err == nil && labgob.NewLossCheck[Result]().Check(&session.Last) == nil
}

// convertResults converts the results in a snapshot by the names of their fields. It leaves out
// each result that would lose a nonzero field.
func convertResults[To, From any](from snapshot[From]) snapshot[To] {
	to := withZeroResults[To](from)
	for i, session := range from.Sessions {
		var converted Session[To]
		if convertByName(session, &converted) == nil {
			to.Sessions[i] = converted
		} else {
			to.Unsaved = append(to.Unsaved, session.lastRequest())
		}
	}
	return to
}

// convertByName encodes from, and decodes it into the variable that to points to.
func convertByName(from, to any) error {
	writer, err := labgob.CodecFor(reflect.TypeOf(from))
	if err != nil {
		return err
	}
	reader, err := labgob.CodecFor(reflect.TypeOf(to))
	if err != nil {
		return err
	}
	b, err := writer.AppendNamed(nil, from)
	if err != nil {
		return err
	}
	return reader.Decode(b, to)
}

// noResult stands in for a type of which not even the zero value can be encoded. Zero fields are
// not stored, so the snapshot does not depend on this type.
type noResult bool

// withZeroResults converts a snapshot to another type of results, all of which are zero.
func withZeroResults[To, From any](from snapshot[From]) snapshot[To] {
	to := snapshot[To]{Type: from.Type, Unsaved: from.Unsaved, Fields: from.Fields,
		Machine: from.Machine}
	for _, s := range from.Sessions {
		to.Sessions = append(to.Sessions, Session[To]{ID: s.ID, Used: s.Used, Seq: s.Seq})
	}
	return to
}

// decodeWithoutResults decodes the snapshot of a machine whose type of results can't be encoded.
func decodeWithoutResults[Result any](b []byte) (snapshot[Result], error) {
	snap, err := decodeCurrent[noResult](b)
	if err == nil && len(snap.Unsaved) < len(snap.Sessions) {
		err = fmt.Errorf("the snapshot has results, but a %v can't be decoded",
			reflect.TypeFor[Result]())
	}
	return withZeroResults[Result](snap), err
}
