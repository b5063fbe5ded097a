package testbin

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// A student implements a lab one feature at a time: the log, then persistence, then snapshots.
// Runs can be told not to use a feature, because it is missing or to keep its bugs out of the way.

// DisableFlag returns the flag that tells a test binary not to use feature.
func DisableFlag(feature contract.Part) string { return "-lab.unwritten=" + string(feature) }

// WithoutFeatures returns a copy whose runs do not use features, whether the code implements them
// or not. [Binary.ReproTemplate] must be a "lab run" command, because a flag is appended to it.
func (b Binary) WithoutFeatures(features []contract.Part) Binary {
	var newlyDisabled []contract.Part
	for _, feature := range features {
		// The flag is already present if the code lacks the feature.
		if flag := DisableFlag(feature); !slices.Contains(b.Flags, flag) {
			b = b.withFlag(flag)
			newlyDisabled = append(newlyDisabled, feature)
		}
	}
	b.DisabledFeatures = slices.Concat(b.DisabledFeatures, features)
	b.SuppressedFeatures = slices.Concat(b.SuppressedFeatures, newlyDisabled)
	b.ReproTemplate += WithoutFlag(newlyDisabled)
	return b
}

// WithoutFlag returns the suffix for a "lab run" command that disables features, such as
// " -without persistence,snapshots". It returns "" if features is empty.
func WithoutFlag(features []contract.Part) string {
	if len(features) == 0 {
		return ""
	}
	var names []string
	for _, feature := range features {
		names = append(names, string(feature))
	}
	return " -without " + strings.Join(names, ",")
}
