// Package videocodec parses what is the same about a video in every container: the headers and messages of
// H.264, H.265 and AV1. It also encodes the projection of 360° video.
package videocodec
