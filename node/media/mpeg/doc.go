// Package mpeg reads MPEG transport and program streams (ISO/IEC 13818-1). It finds jumps of their clock and
// changes of their tracks, and copies parts into streams that have neither.
package mpeg
