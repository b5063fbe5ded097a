package sandbox

import (
	"os"
	"strings"
	"unsafe"
)

// HideSecret keeps other processes from finding *secret in this one, as far as the system allows.
// If the secret is the end of a command-line argument, which every user can read with ps,
// HideSecret overwrites it there, and stores a copy in *secret.
func HideSecret(secret *string) error {
	original := *secret
	*secret = strings.Clone(original)
	for _, arg := range os.Args {
		if original == "" || !strings.HasSuffix(arg, original) {
			continue
		}
		// On Unix, the strings of os.Args are the very memory that ps shows.
		address := unsafe.StringData(arg[len(arg)-len(original):])
		if address == unsafe.StringData(original) {
			clear(unsafe.Slice(address, len(original)))
		}
	}
	return closeMemory()
}
