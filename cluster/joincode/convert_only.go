package joincode

import (
	"encoding/binary"
	"hash/crc32"
	"net/netip"
	"net/url"
	"slices"
	"strings"
)

// Limits of the addresses in a convert-only code.
const (
	MaxURLs = 4
	MaxURL  = 120 // bytes
)

const convertOnlyPrefix = "malla2"

// ValidURL reports whether text is an address at which a convert-only node may look for a mesh.
func ValidURL(text string) bool {
	u, err := url.Parse(text)
	return err == nil && len(text) <= MaxURL && (u.Scheme == "http" || u.Scheme == "https") && u.Hostname() != "" && u.User == nil &&
		!strings.ContainsFunc(text, func(r rune) bool { return r <= ' ' || r > '~' || r == '?' || r == '#' })
}

// convertOnlyText encodes the token, the key, each URL after its length, and a checksum. Plain HTTP at an IP address
// takes only that and the port, after a length that no URL can have.
func (c Code) convertOnlyText() string {
	raw := slices.Concat(c.Token[:], c.Key[:])
	for _, u := range c.URLs {
		if a, err := netip.ParseAddrPort(strings.TrimPrefix(u, "http://")); err == nil && a.Addr().Zone() == "" && "http://"+a.String() == u {
			ip := a.Addr().AsSlice()
			raw = binary.BigEndian.AppendUint16(append(append(raw, byte(MaxURL+len(ip)+2)), ip...), a.Port())
		} else {
			raw = append(append(raw, byte(len(u))), u...)
		}
	}
	return convertOnlyPrefix + encoding.EncodeToString(binary.BigEndian.AppendUint32(raw, crc32.ChecksumIEEE(raw)))
}

func parseConvertOnly(text string) (Code, error) {
	raw, err := encoding.DecodeString(strings.TrimPrefix(text, convertOnlyPrefix))
	if err != nil {
		return Code{}, ErrDamaged
	}
	c := Code{ConvertOnly: true}
	for _, field := range [][]byte{c.Token[:], c.Key[:]} {
		raw = raw[copy(field, raw):]
	}
	for len(raw) > crc32.Size && len(c.URLs) < MaxURLs {
		size, packed := int(raw[0]), raw[0] > MaxURL+2
		if packed {
			size -= MaxURL
		}
		if len(raw) <= size {
			return Code{}, ErrDamaged
		}
		field := raw[1 : 1+size]
		u := string(field)
		if packed {
			ip, _ := netip.AddrFromSlice(field[:size-2])
			u = "http://" + netip.AddrPortFrom(ip, binary.BigEndian.Uint16(field[size-2:])).String()
		}
		if !ValidURL(u) {
			return Code{}, ErrDamaged
		}
		c.URLs, raw = append(c.URLs, u), raw[1+size:]
	}
	if len(c.URLs) == 0 || c.Text() != text { // compares the checksum too
		return Code{}, ErrDamaged
	}
	return c, nil
}
