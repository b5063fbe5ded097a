package testbin

import "strings"

// A Skip is something that a run leaves out, with the reason.
type Skip struct {
	Scenario string // "" for a whole lab, which Why then names
	Why      string
}

func (s Skip) String() string {
	if s.Scenario == "" {
		return s.Why
	}
	return s.Scenario + ": " + s.Why
}

// MarshalText returns s as a result file stores it.
func (s Skip) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText reads what MarshalText returns.
func (s *Skip) UnmarshalText(text []byte) error {
	*s = Skip{Why: string(text)}
	if name, why, ok := strings.Cut(s.Why, ": "); ok && !strings.Contains(name, " ") {
		*s = Skip{name, why}
	}
	return nil
}
