package s3

import (
	"crypto/md5"  //nolint:gosec // the protocol wants it
	"crypto/sha1" //nolint:gosec // likewise
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"encoding/hex"
	"hash"
	"hash/crc32"
	"hash/crc64"
	"io"
	"net/http"
	"strconv"
	"strings"
)

// checksumPrefix is the prefix of checksum headers and trailers.
const checksumPrefix = "X-Amz-Checksum-"

// checksums holds the supported checksum algorithms, by the header name after [checksumPrefix].
var checksums = map[string]func() hash.Hash{
	"Crc32":     func() hash.Hash { return crc32.NewIEEE() },
	"Crc32c":    func() hash.Hash { return crc32.New(crc32.MakeTable(crc32.Castagnoli)) },
	"Crc64nvme": func() hash.Hash { return crc64.New(crc64.MakeTable(0x9a6c9329ac4bc9b5)) },
	"Sha1":      sha1.New,
	"Sha256":    sha256.New,
	"Sha512":    sha512.New,
	"Md5":       md5.New,
}

// A body reads the payload of a request, without any aws-chunked framing. At EOF it verifies the
// size and checksums that the request declares, and fails on a mismatch.
type body struct {
	src    io.Reader
	size   int64 // -1 if unknown
	read   int64
	md5    hash.Hash
	checks []*check
	frame  *chunked // nil unless the body is aws-chunked
	err    error
}

// A check is a checksum that a request declares.
type check struct {
	sum      hash.Hash
	want     string // base64; "" if it arrives in a trailer
	trailer  string // name of the header or trailer
	mismatch error
}

func (c *Call) body() (*body, error) {
	h := c.R.Header
	b := &body{src: c.Request.Body(), size: c.R.ContentLength, md5: md5.New()} //nolint:gosec // as above
	switch payload := c.Signature.payload; payload {
	case unsigned:
	case signedChunks, signedChunksTrailer, unsignedChunksTrailer:
		size, err := strconv.ParseInt(h.Get("X-Amz-Decoded-Content-Length"), 10, 64)
		if err != nil || size < 0 {
			return nil, newError(http.StatusLengthRequired, "MissingContentLength", "the X-Amz-Decoded-Content-Length header is missing")
		}
		b.frame = newChunked(c.Request.Body(), c.Signature)
		b.src, b.size = b.frame, size
	default:
		sum, err := hex.DecodeString(payload)
		if err != nil || len(sum) != sha256.Size {
			return nil, newError(http.StatusNotImplemented, "NotImplemented", "the payload type %.100s is not supported", payload)
		}
		b.checks = append(b.checks, &check{sum: sha256.New(), want: base64.StdEncoding.EncodeToString(sum),
			mismatch: newError(http.StatusBadRequest, "XAmzContentSHA256Mismatch", "the file does not match the SHA-256 in the request")})
	}
	if text := h.Get("Content-Md5"); text != "" {
		if sum, err := base64.StdEncoding.DecodeString(text); err != nil || len(sum) != md5.Size {
			return nil, newError(http.StatusBadRequest, "InvalidDigest", "the Content-MD5 header is not a base64-encoded MD5")
		}
		b.checks = append(b.checks, &check{
			sum:      b.md5,
			want:     text,
			mismatch: newError(http.StatusBadRequest, "BadDigest", "the file does not match the MD5 in the request"),
		})
	}
	trailer := http.CanonicalHeaderKey(strings.TrimSpace(h.Get("X-Amz-Trailer")))
	for name, sum := range checksums {
		if want := h.Get(checksumPrefix + name); want != "" || trailer == checksumPrefix+name {
			b.checks = append(b.checks, &check{
				sum:      sum(),
				want:     want,
				trailer:  checksumPrefix + name,
				mismatch: newError(http.StatusBadRequest, "BadDigest", "the file does not match the %s in the request", strings.ToUpper(name)),
			})
		}
	}
	return b, nil
}

func (b *body) Read(p []byte) (int, error) {
	if b.err != nil {
		return 0, b.err
	}
	n, err := b.src.Read(p)
	b.read += int64(n)
	b.md5.Write(p[:n])
	for _, x := range b.checks {
		if x.sum != b.md5 {
			x.sum.Write(p[:n])
		}
	}
	if err == io.EOF {
		err = b.verify()
	}
	b.err = err
	return n, err
}

// verify verifies the size and checksums, and returns io.EOF if they match.
func (b *body) verify() error {
	if b.size >= 0 && b.read != b.size {
		return newError(http.StatusBadRequest, "IncompleteBody", "the request declared %d bytes, but the file has %d", b.size, b.read)
	}
	for _, x := range b.checks {
		if x.want == "" && b.frame != nil {
			x.want = b.frame.trailer.Get(x.trailer)
		}
		if x.want != base64.StdEncoding.EncodeToString(x.sum.Sum(nil)) {
			return x.mismatch
		}
	}
	return io.EOF
}

// setChecksumHeaders adds the verified checksums to the response headers.
func (b *body) setChecksumHeaders(h http.Header) {
	for _, x := range b.checks {
		if x.trailer != "" {
			h.Set(x.trailer, x.want)
		}
	}
}

// etag returns the hex MD5 of the body, which clients expect as the ETag and verify.
func (b *body) etag() string { return hex.EncodeToString(b.md5.Sum(nil)) }
