package upload

import (
	"crypto/sha256"
	"encoding"
	"encoding/binary"
	"hash"
	"sync"
)

// Each byte of an upload is hashed twice: for its chunk and for the whole file. The x86 SHA
// extensions spend most of their time waiting for the previous round, and both hashes see the same
// blocks, so interleaving them on one core makes the second hash cost only a few percent. This
// makes an upload to a single node 1.3 times as fast. Without those extensions, each hash gets a core.

const (
	blockSize = sha256.BlockSize
	// minDualHash is the input size above which interleaving outweighs the cost of copying the hash
	// states.
	minDualHash = 4 << 10
	// minParallelHash is the input size above which a second core outweighs the cost of waking it.
	minParallelHash = 64 << 10
	// A hash state, as crypto/sha256 marshals it, consists of a magic string, eight words, the
	// partial block, and the big-endian byte count.
	stateMagic = "sha\x03"
	stateSize  = len(stateMagic) + sha256.Size + blockSize + 8
)

// asyncHasher hashes data in a goroutine while its owner continues to read and write.
type asyncHasher struct {
	work    chan []byte
	done    chan struct{}
	pending bool // while set, the hashes must not be read and the input must not change
}

// startAsyncHasher starts a goroutine that writes to both hashes. The caller must call stop.
func startAsyncHasher(a, b hash.Hash) *asyncHasher {
	h := &asyncHasher{work: make(chan []byte), done: make(chan struct{})}
	go func() {
		defer close(h.done)
		for p := range h.work {
			writeBoth(a, b, p)
			h.done <- struct{}{}
		}
	}()
	return h
}

// add hashes p. The caller must not modify p until the next add or wait returns.
func (h *asyncHasher) add(p []byte) {
	h.wait()
	h.work <- p
	h.pending = true
}

// wait blocks until all input is hashed.
func (h *asyncHasher) wait() {
	if h.pending {
		<-h.done
		h.pending = false
	}
}

// stop waits for pending input and ends the goroutine.
func (h *asyncHasher) stop() {
	h.wait()
	close(h.work)
	<-h.done
}

// writeBoth is equivalent to a.Write(p) and b.Write(p). Both hashes must come from crypto/sha256.
func writeBoth(a, b hash.Hash, p []byte) {
	if canTwice && len(p) >= minDualHash {
		if n := writeBlocksBoth(a, b, p); n > 0 {
			p = p[n:]
		}
	}
	if len(p) < minParallelHash {
		a.Write(p)
		b.Write(p)
		return
	}
	var other sync.WaitGroup
	other.Go(func() { b.Write(p) })
	a.Write(p)
	other.Wait()
}

// writeBlocksBoth writes p to both hashes up to the last block boundary and returns the number of bytes
// written. It writes nothing if the hashes are at different offsets within a block.
func writeBlocksBoth(a, b hash.Hash, p []byte) int {
	var bufA, bufB [stateSize]byte
	stateA, lenA := stateOf(a, bufA[:0])
	_, lenB := stateOf(b, bufB[:0])
	if stateA == nil || lenA%blockSize != lenB%blockSize {
		return 0
	}
	n := 0
	if rest := lenA % blockSize; rest != 0 {
		n = int(blockSize - rest)
		a.Write(p[:n])
		b.Write(p[:n])
	}
	stateA, lenA = stateOf(a, bufA[:0])
	stateB, lenB := stateOf(b, bufB[:0])
	if stateA == nil || stateB == nil {
		return n
	}
	blocks := (len(p) - n) / blockSize
	wordsA, wordsB := wordsOf(stateA), wordsOf(stateB)
	blocks2(&wordsA, &wordsB, &roundConstants, &p[n], blocks)
	setState(stateA, wordsA, lenA+uint64(blocks)*blockSize)
	setState(stateB, wordsB, lenB+uint64(blocks)*blockSize)
	if a.(encoding.BinaryUnmarshaler).UnmarshalBinary(stateA) != nil || b.(encoding.BinaryUnmarshaler).UnmarshalBinary(stateB) != nil {
		panic("upload: crypto/sha256 rejects its own marshaled state") // neither is set, so no hash is wrong
	}
	return n + blocks*blockSize
}

// stateOf appends h's state to buf and returns it with the number of bytes hashed. It returns nil
// if the state has an unknown format.
func stateOf(h hash.Hash, buf []byte) ([]byte, uint64) {
	m, ok := h.(encoding.BinaryAppender)
	if !ok {
		return nil, 0
	}
	state, err := m.AppendBinary(buf)
	if err != nil || len(state) != stateSize || string(state[:len(stateMagic)]) != stateMagic {
		return nil, 0
	}
	return state, binary.BigEndian.Uint64(state[stateSize-8:])
}

func wordsOf(state []byte) (words [8]uint32) {
	for i := range words {
		words[i] = binary.BigEndian.Uint32(state[len(stateMagic)+4*i:])
	}
	return words
}

func setState(state []byte, words [8]uint32, n uint64) {
	for i, w := range words {
		binary.BigEndian.PutUint32(state[len(stateMagic)+4*i:], w)
	}
	binary.BigEndian.PutUint64(state[stateSize-8:], n)
}

// roundConstants are the first 32 bits of the fractional parts of the cube roots
// of the first 64 primes (FIPS 180-4, 4.2.2).
var roundConstants = [64]uint32{
	0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
	0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
	0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
	0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
	0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
	0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
	0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
	0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2,
}
