package asf

import (
	"encoding/binary"
	"unicode/utf16"
)

// A cursor reads little-endian values from a byte slice. short is set if the data ran out.
type cursor struct {
	rest  []byte
	short bool
}

func (c *cursor) take(n int) []byte {
	if n > len(c.rest) || n < 0 {
		c.short, c.rest = true, nil
		return nil
	}
	b := c.rest[:n]
	c.rest = c.rest[n:]
	return b
}

func (c *cursor) number(bytes int) int {
	n := 0
	for i, b := range c.take(bytes) {
		n |= int(b) << (8 * i)
	}
	return n
}

// text consumes the given number of bytes and returns the UTF-16 text before the first NUL.
func (c *cursor) text(bytes int) string {
	b := c.take(bytes)
	units := make([]uint16, 0, len(b)/2)
	for ; len(b) >= 2 && (b[0] != 0 || b[1] != 0); b = b[2:] {
		units = append(units, binary.LittleEndian.Uint16(b))
	}
	return string(utf16.Decode(units))
}
