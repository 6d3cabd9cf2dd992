package cluster

import (
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strconv"

	"github.com/hashicorp/memberlist"

	"malla/cluster/state"
)

// Length limits for the strings in the metadata. They keep the total below 512 bytes, above which
// memberlist panics.
const (
	maxName = 63
	maxZone = 63
	maxText = 63 // version
	maxHost = 253
)

// A meta is the rarely changing metadata that a node gossips about itself. It is only a hint; the
// replicated state is authoritative.
type meta struct {
	id       state.NodeID // the memberlist node name; not encoded
	epoch    uint64       // about its start time in Unix milliseconds; grows with each start and each new address
	joined   bool         // it is a member of a mesh
	leaving  bool         // it is shutting down
	patient  bool         // it has the election timeout for distant nodes, and needs few heartbeats
	expect   uint8        // number of nodes it expects for bootstrapping
	httpPort uint16
	peerPort uint16
	host     string // advertised host name, if different from the gossip address
	name     string
	zone     string
	version  string

	generation uint64 // of its mesh; see [raftFilter]
	forced     bool   // meshes of older generations must stop; see [recoveryClaim]
	builds     uint64 // see [Cluster.SetBuilds]
	cards      uint64 // see [Cluster.SetCards]

	revision  uint32                // counts the changes; it orders them while memberlist ignores a node that has moved
	others    [maxOthers]netip.Addr // its other IPv4 addresses, then zero values
	unreached [maxUnreached]shortID // running nodes that it cannot reach, then zero values
}

// Limits on the lists in the metadata.
const (
	maxOthers    = 3
	maxUnreached = 4
)

const metaVersion = 1

const (
	flagJoined = 1 << iota
	flagLeaving
	flagRecovered // the generation follows the strings
	flagForced
	flagPatient
	flagBuilds // the builds follow the generation
	flagLists  // the revision, the other addresses and the unreached nodes follow the builds
	flagCards  // the cards follow those
)

// encode returns the wire format: version (1 byte), flags (1), expect (1), epoch (8), ports (2+2),
// the strings, each prefixed with a length byte, then the generation (8) and the builds (8), each unless it is 0.
// Last, unless all are empty, come the revision (4), the other addresses and the unreached nodes: a count (1), and 4 bytes for each.
// The cards (8) follow unless they are 0, or all else is so long that they do not fit.
func (m meta) encode() []byte {
	var flags byte
	if m.joined {
		flags |= flagJoined
	}
	if m.leaving {
		flags |= flagLeaving
	}
	if m.generation != 0 {
		flags |= flagRecovered
	}
	if m.forced {
		flags |= flagForced
	}
	if m.patient {
		flags |= flagPatient
	}
	if m.builds != 0 {
		flags |= flagBuilds
	}
	var lists [2][]byte
	for _, ip := range distinct(m.others[:]) {
		lists[0] = append(lists[0], ip.AsSlice()...)
	}
	for _, id := range distinct(m.unreached[:]) {
		lists[1] = append(lists[1], id[:]...)
	}
	if len(lists[0])+len(lists[1]) > 0 || m.revision != 0 {
		flags |= flagLists
	}
	out := []byte{metaVersion, flags, m.expect}
	out = binary.BigEndian.AppendUint64(out, m.epoch)
	out = binary.BigEndian.AppendUint16(out, m.httpPort)
	out = binary.BigEndian.AppendUint16(out, m.peerPort)
	for _, text := range []string{m.host, m.name, m.zone, m.version} {
		out = append(out, byte(len(text)))
		out = append(out, text...)
	}
	for _, number := range []uint64{m.generation, m.builds} {
		if number != 0 {
			out = binary.BigEndian.AppendUint64(out, number)
		}
	}
	if flags&flagLists != 0 {
		out = binary.BigEndian.AppendUint32(out, m.revision)
		for _, list := range lists {
			out = append(append(out, byte(len(list)/4)), list...)
		}
	}
	if m.cards != 0 && len(out)+8 <= memberlist.MetaMaxSize {
		out[1] |= flagCards
		out = binary.BigEndian.AppendUint64(out, m.cards)
	}
	return out
}

// CheckZone returns an error if a node cannot have that zone.
func CheckZone(zone string) error { return meta{zone: zone}.check() }

// check returns an error if a string is too long to be gossiped.
func (m meta) check() error {
	for _, t := range []struct {
		what, text string
		most       int
	}{{"advertised host", m.host, maxHost}, {"name", m.name, maxName}, {"zone", m.zone, maxZone}, {"version", m.version, maxText}} {
		if len(t.text) > t.most {
			return fmt.Errorf("the %s has %d bytes, at most %d can be gossiped", t.what, len(t.text), t.most)
		}
	}
	return nil
}

var errMeta = errors.New("unknown gossip format")

// decodeMeta reads what encode wrote. It ignores bytes appended by newer versions.
func decodeMeta(id string, in []byte) (meta, error) {
	const fixed = 1 + 1 + 1 + 8 + 2 + 2
	if !idPattern.MatchString(id) || len(in) < fixed || in[0] < metaVersion {
		return meta{}, errMeta
	}
	m := meta{
		id:       state.NodeID(id),
		joined:   in[1]&flagJoined != 0,
		leaving:  in[1]&flagLeaving != 0,
		forced:   in[1]&flagForced != 0,
		patient:  in[1]&flagPatient != 0,
		expect:   in[2],
		epoch:    binary.BigEndian.Uint64(in[3:]),
		httpPort: binary.BigEndian.Uint16(in[11:]),
		peerPort: binary.BigEndian.Uint16(in[13:]),
	}
	recovered, hasBuilds, hasLists := in[1]&flagRecovered != 0, in[1]&flagBuilds != 0, in[1]&flagLists != 0
	hasCards := in[1]&flagCards != 0
	in = in[fixed:]
	for _, text := range []*string{&m.host, &m.name, &m.zone, &m.version} {
		if len(in) == 0 || len(in) < 1+int(in[0]) {
			return meta{}, errMeta
		}
		*text = string(in[1 : 1+in[0]])
		in = in[1+in[0]:]
	}
	if recovered {
		if len(in) < 8 {
			return meta{}, errMeta
		}
		m.generation, in = binary.BigEndian.Uint64(in), in[8:]
	}
	if hasBuilds {
		if len(in) < 8 {
			return meta{}, errMeta
		}
		m.builds, in = binary.BigEndian.Uint64(in), in[8:]
	}
	complete := true
	if hasLists {
		in, complete = m.decodeLists(in)
	}
	if !complete || (hasCards && len(in) < 8) {
		return meta{}, errMeta
	}
	if hasCards {
		m.cards = binary.BigEndian.Uint64(in)
	}
	return m, nil
}

// decodeLists reads the revision, the other addresses and the unreached nodes, and returns what follows them.
func (m *meta) decodeLists(in []byte) (rest []byte, complete bool) {
	if len(in) < 4 {
		return nil, false
	}
	m.revision, in = binary.BigEndian.Uint32(in), in[4:]
	var lists [2][]byte
	for i := range lists {
		if len(in) == 0 || len(in) < 1+4*int(in[0]) {
			return nil, false
		}
		end := 1 + 4*int(in[0])
		lists[i], in = in[1:end], in[end:]
	}
	for i := range min(len(lists[0])/4, maxOthers) {
		m.others[i] = netip.AddrFrom4([4]byte(lists[0][4*i:]))
	}
	for i := range min(len(lists[1])/4, maxUnreached) {
		m.unreached[i] = shortID(lists[1][4*i:])
	}
	return in, true
}

// peerAddr returns the address of the node's link.
func (p *peer) peerAddr() string {
	host, _, err := net.SplitHostPort(p.gossip)
	if err != nil {
		return ""
	}
	return net.JoinHostPort(host, strconv.Itoa(int(p.meta.peerPort)))
}

// httpAddr returns the address of the node's API, using its advertised host name if it has one.
func (p *peer) httpAddr() string {
	host, _, err := net.SplitHostPort(p.gossip)
	if err != nil {
		return ""
	}
	host = cmp.Or(p.meta.host, host)
	return net.JoinHostPort(host, strconv.Itoa(int(p.meta.httpPort)))
}

// rawID returns the 16 bytes of an id.
func rawID(id state.NodeID) (raw [16]byte) {
	hex.Decode(raw[:], []byte(id)) // IDs are validated on input
	return raw
}
