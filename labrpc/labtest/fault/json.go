package fault

import (
	"bytes"
	"encoding/json"
	"fmt"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
)

// faultJSON is the JSON form of a [Fault]. Times are strings such as "1.5s", and the conditions of
// a link are inlined:
//
//	{"at":"1.5s","for":"800ms","kind":"link","nodes":["raft/0"],"dropRequest":0.1}
type faultJSON struct {
	At     string     `json:"at"`
	For    string     `json:"for,omitzero"`
	Kind   string     `json:"kind"`
	Nodes  []string   `json:"nodes,omitempty"`
	Groups [][]string `json:"groups,omitempty"`
	From   []string   `json:"from,omitempty"`
	To     []string   `json:"to,omitempty"`
	Method string     `json:"method,omitzero"`
	*labrpc.Conditions
	Mode    disk.CrashMode `json:"mode,omitzero"`
	Pace    float64        `json:"pace,omitzero"`
	N       int            `json:"n,omitzero"`
	Latency labrpc.Dist    `json:"latency,omitzero"`
	Rate    int            `json:"rate,omitzero"`
	Site    string         `json:"site,omitzero"`
	Longest string         `json:"longest,omitzero"`
	Added   bool           `json:"added,omitzero"`
}

// MarshalJSON encodes f as one flat object, without the fields that its kind does not use.
func (f Fault) MarshalJSON() ([]byte, error) {
	for _, name := range f.unusedFields() {
		f.unset(name)
	}
	encoded := faultJSON{
		At:         f.At.String(),
		Kind:       f.Kind,
		Nodes:      f.Nodes,
		Groups:     f.Groups,
		From:       f.From,
		To:         f.To,
		Method:     f.Method,
		Conditions: f.Link,
		Mode:       f.Mode,
		Pace:       f.Pace,
		N:          f.N,
		Latency:    f.Latency,
		Rate:       f.Rate,
		Site:       f.Site,
		Added:      f.Added,
	}
	if f.Longest != 0 {
		encoded.Longest = f.Longest.String()
	}
	if f.For != 0 {
		encoded.For = f.For.String()
	}
	return json.Marshal(encoded)
}

// UnmarshalJSON decodes the format of [Fault.MarshalJSON]. It rejects unknown kinds, unknown or
// missing fields, fields that the kind does not use, and invalid values.
func (f *Fault) UnmarshalJSON(b []byte) error {
	var encoded faultJSON
	decoder := json.NewDecoder(bytes.NewReader(b))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&encoded); err != nil {
		return err
	}
	decoded, err := encoded.toFault()
	if err != nil {
		return err
	}

	if err := decoded.Check(); err != nil {
		return err
	}
	for _, name := range decoded.unusedFields() {
		if decoded.isSet(name) {
			return fmt.Errorf("%s has no %s", decoded.kindWithArticle(), name.describe())
		}
	}
	*f = decoded
	return nil
}

// toFault converts j to a Fault. It returns an error if a time can't be parsed.
func (j *faultJSON) toFault() (Fault, error) {
	f := Fault{
		Kind:    j.Kind,
		Nodes:   j.Nodes,
		Groups:  j.Groups,
		From:    j.From,
		To:      j.To,
		Method:  j.Method,
		Link:    j.Conditions,
		Mode:    j.Mode,
		Pace:    j.Pace,
		N:       j.N,
		Latency: j.Latency,
		Rate:    j.Rate,
		Site:    j.Site,
		Added:   j.Added,
	}

	var err error
	f.Longest, err = parseOptionalDuration(j.Longest)
	if err != nil {
		return Fault{}, fmt.Errorf(`"longest" must be a time such as "800ms", not %q`, j.Longest)
	}
	f.At, err = time.ParseDuration(j.At)
	if err != nil {
		return Fault{}, fmt.Errorf(`"at" must be a time such as "1.5s", not %q`, j.At)
	}
	f.For, err = parseOptionalDuration(j.For)
	if err != nil {
		return Fault{}, fmt.Errorf(`"for" must be a time such as "800ms", not %q`, j.For)
	}
	return f, nil
}

// parseOptionalDuration is like [time.ParseDuration], but reads an empty text as zero.
func parseOptionalDuration(text string) (time.Duration, error) {
	if text == "" {
		return 0, nil
	}
	return time.ParseDuration(text)
}
