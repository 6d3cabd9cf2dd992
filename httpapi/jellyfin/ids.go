package jellyfin

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base32"
	"encoding/hex"
	"strings"

	"malla/cluster/state"
	"malla/node/library/catalog"
)

// An ID is one AES block under a key of the mesh, written as a UUID. The block holds the number of
// a login (5 bytes), a kind (1 byte) and a key (10 bytes). So every node can read an ID without a
// table, nobody can derive one ID from another, and all IDs of a login end with it. The access
// token is an ID of its own kind.

// A ref names something independently of the login.
type ref struct {
	kind refKind
	key  [10]byte
}

type refKind byte

const (
	tokenRef  refKind = iota + 1 // the key is zero
	videoRef                     // a film, or the main version of another video; the key is the first 16 characters of its ID, decoded
	folderRef                    // a library, series or season; the key is a hash
	labelRef                     // a collection, genre, year, person or segment; the key is a hash
	fileRef                      // like videoRef, for one version or part
)

// refOfFile returns the ref of an item or a film. Their IDs are random base32 text.
func refOfFile(kind refKind, id string) ref {
	r := ref{kind: kind}
	key, _ := base32.StdEncoding.DecodeString(id[:min(len(id), catalog.FilmIDLen)])
	copy(r.key[:], key)
	return r
}

// idPrefix is the inverse of [refOfFile].
func (r ref) idPrefix() string { return base32.StdEncoding.EncodeToString(r.key[:]) }

// hashedRef returns the ref of something that has a name, but no ID.
func hashedRef(kind refKind, name ...string) ref {
	sum := sha256.Sum256([]byte(strings.Join(name, "\x00")))
	return ref{kind, [10]byte(sum[:])}
}

// A login encodes and decodes the IDs of one signed-in device.
type login struct {
	number [5]byte
	cipher cipher.Block
}

func newCipher(meshKey []byte) cipher.Block {
	block, err := aes.NewCipher(keyedHash(meshKey, "Jellyfin IDs"))
	if err != nil {
		panic(err) // a hash is a valid key
	}
	return block
}

func keyedHash(meshKey []byte, text string) []byte {
	mac := hmac.New(sha256.New, meshKey)
	mac.Write([]byte(text))
	return mac.Sum(nil)
}

const tokenPrefix = "jellyfin"

// tokenID returns the ID of the login's token in the replicated state.
func (l login) tokenID() state.TokenID {
	return state.TokenID(tokenPrefix + hex.EncodeToString(l.number[:]))
}

// loginOf is the inverse of [login.tokenID].
func loginOf(meshKey []byte, token state.TokenID) login {
	l := login{cipher: newCipher(meshKey)}
	number, _ := hex.DecodeString(strings.TrimPrefix(string(token), tokenPrefix))
	copy(l.number[:], number)
	return l
}

// id returns the ID of r for this login.
func (l login) id(r ref) string {
	var block [aes.BlockSize]byte
	copy(block[:], l.number[:])
	block[5] = byte(r.kind)
	copy(block[6:], r.key[:])
	l.cipher.Encrypt(block[:], block[:])
	return hex.EncodeToString(block[:])
}

// ref decodes an ID, and reports whether it belongs to this login.
func (l login) ref(id string) (ref, bool) {
	owner, r := decodeID(l.cipher, id)
	return r, owner == l
}

// decodeID decodes an ID, with or without hyphens. For anything else, it returns a random or a zero
// login.
func decodeID(key cipher.Block, id string) (login, ref) {
	block, err := hex.DecodeString(strings.ReplaceAll(id, "-", ""))
	if err != nil || len(block) != aes.BlockSize {
		return login{}, ref{}
	}
	key.Decrypt(block, block)
	return login{[5]byte(block), key}, ref{refKind(block[5]), [10]byte(block[6:])}
}

// publicID returns an ID that grants nothing and is the same for all logins.
func publicID(name ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(name, "\x00")))
	return hex.EncodeToString(sum[:16])
}

func serverID(mesh string) string { return publicID("server", mesh) }
