package sweep

import "encoding/json"

// MarshalJSON writes the field "skip" even if it is empty, as the first release did.
func (sc Scenario) MarshalJSON() ([]byte, error) {
	type fields Scenario // without this method
	return json.Marshal(struct {
		fields
		Skip string `json:"skip"`
	}{fields(sc), sc.Skip})
}
