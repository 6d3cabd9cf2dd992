package binio

import "encoding/binary"

// Uint returns the unsigned number in b.
func Uint(b []byte) (n uint64) {
	for _, c := range b {
		n = n<<8 | uint64(c)
	}
	return n
}

// Pack returns the numbers in v, which has a fixed size, in big-endian order.
func Pack[T any](v T) []byte {
	b, _ := binary.Append(nil, binary.BigEndian, v)
	return b
}
