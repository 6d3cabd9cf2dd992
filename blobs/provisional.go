package blobs

import "errors"

// A file in a served folder is listed before it is hashed. Until then a provisional Ref stands for
// both its manifest and its SHA-256. Such a Ref names one version of one file. Only the node with
// that file can read it, and no store accepts it, because no bytes have that hash.

// provisionalMark ends a provisional Ref. Finding bytes whose hash ends with it takes 2^96 tries.
const provisionalMark = "\x00not hashed\x00"

// ErrProvisional means that an operation needs the hash of a file that has not been hashed yet.
var ErrProvisional = errors.New("the file has not been hashed yet")

// Provisional returns the provisional blob for the version of a file that identity describes.
func Provisional(identity []byte, size int64) Blob {
	ref := RefOf(identity)
	copy(ref[len(ref)-len(provisionalMark):], provisionalMark)
	return Blob{Ref: ref, Size: size, SHA256: ref}
}

// IsProvisional reports whether r stands for a file that has not been hashed.
func (r Ref) IsProvisional() bool { return string(r[len(r)-len(provisionalMark):]) == provisionalMark }

// Checksum returns the SHA-256 of the content in hex, or "" if the blob is provisional.
func (b Blob) Checksum() string {
	if b.SHA256.IsProvisional() {
		return ""
	}
	return b.SHA256.String()
}
