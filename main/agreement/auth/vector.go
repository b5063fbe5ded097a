package auth

import "6.824/main/agreement/step"

// Vector returns the MACs of a digest for the participants 0 to n-1, one after the other: what
// Castro and Liskov call an authenticator (§5.2). A message with it convinces each of them, also
// when somebody else passes it on.
func (k *Keys) Vector(n int, d Digest) []byte {
	v := make([]byte, 0, n*macSize)
	for to := range step.ID(min(n, len(k.shared))) {
		v = k.code(v, k.id, to, d)
	}
	return v
}

// CheckVector reports whether the code for this participant in a vector is from's.
func (k *Keys) CheckVector(from step.ID, d Digest, vector []byte) bool {
	at := int(k.id) * macSize
	return at+macSize <= len(vector) && k.CheckMAC(from, d, vector[at:at+macSize])
}
