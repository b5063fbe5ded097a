package testbin

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// A student implements a lab one feature at a time: the log, then persistence, then snapshots. A
// feature can be disabled in the tests, either because it is not implemented or so that its bugs
// do not fail the tests of other features. The type [contract.Part] names a feature.

// DisableFlag returns the flag that tells a test binary not to use feature.
func DisableFlag(feature contract.Part) string { return "-lab.unwritten=" + string(feature) }

// LacksFeatures reports whether b runs without some feature, for either reason.
func (b Binary) LacksFeatures() bool {
	return slices.ContainsFunc(b.Flags, func(flag string) bool {
		return strings.HasPrefix(flag, DisableFlag(""))
	})
}

// WithoutFeatures returns a copy of b in which the given features are disabled, whether the code
// implements them or not. [Binary.ReproTemplate] must be a "lab run" command, because a flag is
// appended to it.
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
	b.ReproTemplate += FormatWithoutFlag(newlyDisabled)
	return b
}

// FormatWithoutFlag formats the -without flag of "lab run" for the given features, with a leading
// space, such as " -without persistence,snapshots". It returns "" if features is empty.
func FormatWithoutFlag(features []contract.Part) string {
	if len(features) == 0 {
		return ""
	}
	var names []string
	for _, feature := range features {
		names = append(names, string(feature))
	}
	return " -without " + strings.Join(names, ",")
}
