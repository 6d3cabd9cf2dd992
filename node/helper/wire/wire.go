// Package wire defines what a helper and its host say to each other. Neither trusts the other: the messages are typed,
// and each side validates what it receives. DESIGN.md of package helper describes the protocol.
package wire

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/tls"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"time"

	"malla/cluster/joincode"
	"malla/cluster/state"
	"malla/cluster/transport"
	"malla/httpapi/api"
	"malla/node/ffmpeg"
)

// Version is that of the protocol. Both sides must have the same. [Hello] and [Welcome] keep their first fields in all
// versions, so that a node can be told that it is unsuitable.
const Version = 1

// Path is where the WebSocket is opened, below the URL of a node or a proxy.
const Path = "/convert-only"

// ForwardedHeader marks a request that came to the helper's own port. Its value is the scheme.
const ForwardedHeader = "Malla-Forwarded"

// MaxSlots is the most tasks of a queue that a helper gets at once.
const MaxSlots = 512

// A Hello is the first message, from the helper. Its key is in its certificate.
type Hello struct {
	Version int    `json:"version"`
	Level   int    `json:"level"`   // newest format level that it supports
	Release string `json:"release"` // of malla

	Name      string `json:"name"`
	Named     bool   `json:"named,omitempty"` // a person has chosen it, so it replaces an earlier one
	UTCOffset int    `json:"utc_offset,omitempty"`
	Slots     int    `json:"slots"`
	Threads   int    `json:"threads"`
	Load      Load   `json:"load"`

	Token *joincode.Token `json:"token,omitempty"` // of a convert-only code
	Proof []byte          `json:"proof,omitempty"` // of the secret, instead of a code; see [Prove]
	Asks  bool            `json:"asks,omitempty"`  // it only wants to know whether it is a helper of this mesh
}

// A Welcome is the answer to a [Hello].
type Welcome struct {
	Refusal *Refusal `json:"refusal,omitempty"`
	Proof   []byte   `json:"proof,omitempty"` // answers that of the Hello, if that is right

	ID   state.NodeID `json:"id,omitempty"`
	Host string       `json:"host,omitempty"` // name
	Mesh string       `json:"mesh,omitempty"` // ID
	News
}

// A Refusal says why a helper is not welcome.
type Refusal struct {
	Kind   RefusalKind `json:"kind"`
	Reason string      `json:"reason"`
}

func (r *Refusal) Error() string { return r.Reason }

// A RefusalKind says what a helper should do after a [Refusal].
type RefusalKind string

// The kinds of refusal.
const (
	Unknown RefusalKind = "unknown" // it is no helper of the mesh, and has no valid code: asking again is of no use
	Later   RefusalKind = "later"   // another host, or a later time, may do
)

// News is what a host tells a helper from time to time.
type News struct {
	Name      string   `json:"name,omitempty"`      // of the helper in the mesh
	Addresses []string `json:"addresses,omitempty"` // URLs of the hosts
	Seeds     []string `json:"seeds,omitempty"`     // their gossip addresses, only for a helper that knows the secret
	Builds    uint64   `json:"builds,omitempty"`    // of the host, for older helpers; see [ffmpeg.Runner.Builds]
	Busy      bool     `json:"busy,omitempty"`      // the mesh is converting

	Idle *api.Idle `json:"idle,omitempty"` // why the helper has no work all the same
}

// A Load describes a helper's machine.
type Load struct {
	CPU         float64 `json:"cpu,omitempty"` // 0 to 1
	MemoryUsed  uint64  `json:"memory_used,omitempty"`
	MemoryTotal uint64  `json:"memory_total,omitempty"`
	DiskFree    uint64  `json:"disk_free,omitempty"` // beyond its reserve
	DiskTotal   uint64  `json:"disk_total,omitempty"`
	Encoders    uint64  `json:"encoders,omitempty"` // see [ffmpeg.EncoderBits]
	Builds      uint64  `json:"builds,omitempty"`
	Cards       uint64  `json:"cards,omitempty"` // see [ffmpeg.CardGroups]
	NoFFmpeg    bool    `json:"no_ffmpeg,omitempty"`
	Unjailed    bool    `json:"unjailed,omitempty"`
	Line        float64 `json:"line,omitempty"` // bytes of input a second, with the time to return an output; 0 until it is measured
}

// A Status is the body of POST /status. The answer is [News].
type Status struct {
	Load     Load                `json:"load"`
	Progress map[string]Progress `json:"progress,omitempty"` // by the key of the order
	Cards    []api.Card          `json:"cards,omitzero"`     // nil: as before
}

// A Progress is that of an [Order].
type Progress struct {
	ffmpeg.Progress
	Moved int64 `json:"moved"` // changes while it is active
}

// A Goodbye is the body of POST /goodbye.
type Goodbye struct {
	Forever bool `json:"forever,omitempty"` // the mesh forgets the helper
}

// How a line is measured: with GET /line?bytes=N and PUT /line, after POST /line has been answered.
const (
	MaxProbeBytes = 4 << 20
	MaxLine       = 1e10 // bytes a second
)

// HandshakeTimeout limits the time from dialling to the [Welcome].
const HandshakeTimeout = 15 * time.Second

const maxHandshake = 64 << 10 // bytes of a message

// Send writes a message of the handshake.
func Send(w io.Writer, message any) error {
	text, err := json.Marshal(message)
	if err == nil {
		_, err = w.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(text))), text...))
	}
	return err
}

// Receive reads what [Send] wrote, and no byte more, into message. limit is its largest size; 0 suits the handshake.
func Receive(r io.Reader, message any, limit uint32) error {
	var size uint32
	if err := binary.Read(r, binary.BigEndian, &size); err != nil {
		return err
	}
	if size > max(limit, maxHandshake) {
		return errors.New("the message is too long")
	}
	text := make([]byte, size)
	if _, err := io.ReadFull(r, text); err != nil {
		return err
	}
	return json.Unmarshal(text, message)
}

// A Side is one end of a connection.
type Side string

// The sides.
const (
	HelperSide Side = "helper"
	HostSide   Side = "host"
)

// Prove returns what shows that one side of this connection, and of no other, knows a secret.
func Prove(secret transport.Secret, side Side, conn tls.ConnectionState) []byte {
	binding, err := conn.ExportKeyingMaterial("malla convert-only "+string(side), nil, sha256.Size)
	if err != nil {
		return nil
	}
	mac := hmac.New(sha256.New, secret.Derive("convert-only", sha256.Size))
	mac.Write(binding)
	return mac.Sum(nil)
}

// Proves reports whether proof is that of [Prove].
func Proves(proof []byte, secret transport.Secret, side Side, conn tls.ConnectionState) bool {
	return len(proof) > 0 && hmac.Equal(proof, Prove(secret, side, conn))
}
