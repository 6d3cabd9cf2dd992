package media

import (
	"cmp"
	"math"
	"math/bits"
	"strconv"
	"strings"
)

// A Rational is a fraction of integers. The zero Rational is invalid.
type Rational struct {
	Num int64
	Den int64
}

// Microseconds is the unit in which ffmpeg's command line counts time.
var Microseconds = Rational{1, 1_000_000}

// ParseRational parses a fraction such as 1/12800. It returns the zero Rational unless both parts
// are positive 32-bit numbers.
func ParseRational(s string) Rational {
	a, b, _ := strings.Cut(s, "/")
	num, err1 := strconv.ParseInt(a, 10, 32)
	den, err2 := strconv.ParseInt(b, 10, 32)
	if err1 != nil || err2 != nil || num <= 0 || den <= 0 {
		return Rational{}
	}
	return Rational{num, den}
}

// Valid reports whether both parts of r are positive.
func (r Rational) Valid() bool { return r.Num > 0 && r.Den > 0 }

// Inverse returns 1/r.
func (r Rational) Inverse() Rational { return Rational{r.Den, r.Num} }

// Float returns r as a floating-point number.
func (r Rational) Float() float64 { return float64(r.Num) / float64(r.Den) }

// String formats r as ffmpeg expects it.
func (r Rational) String() string {
	return strconv.FormatInt(r.Num, 10) + "/" + strconv.FormatInt(r.Den, 10)
}

// Compare returns -1, 0 or 1 if r is less than, equal to or greater than s.
func (r Rational) Compare(s Rational) int {
	hi1, lo1 := bits.Mul64(uint64(r.Num), uint64(s.Den))
	hi2, lo2 := bits.Mul64(uint64(s.Num), uint64(r.Den))
	return cmp.Or(cmp.Compare(hi1, hi2), cmp.Compare(lo1, lo2))
}

// Rescale converts ticks from one time base to another. It rounds to the nearest tick and halves
// away from zero, like ffmpeg's av_rescale_q. The result saturates instead of overflowing.
func Rescale(ticks int64, from, to Rational) int64 {
	negative := ticks < 0
	if negative {
		ticks = -ticks
	}
	// from and to hold 32-bit numbers, so only the product with ticks needs 128 bits.
	up, down := uint64(from.Num)*uint64(to.Den), uint64(from.Den)*uint64(to.Num)
	hi, lo := bits.Mul64(uint64(ticks), up)
	lo, carry := bits.Add64(lo, down/2, 0)
	hi += carry
	n := int64(math.MaxInt64)
	if hi < down {
		q, _ := bits.Div64(hi, lo, down)
		n = int64(min(q, math.MaxInt64))
	}
	if negative {
		return -n
	}
	return n
}
