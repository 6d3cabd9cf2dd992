package cluster

import (
	"encoding/binary"
	"encoding/hex"
	"math"

	"malla/cluster/state"
)

// Work describes what a node is doing. The cluster gets it from Config.Work every second.
type Work struct {
	Tasks int  // running
	Slots int  // maximum concurrent tasks; 0: it runs none
	Full  bool // its disk accepts no more chunks

	Broken  bool   // its disk is failing or read-only; implies Full
	GivenUp bool   // broken for so long that its chunks no longer count as copies
	Damaged uint64 // chunks on its disk that were found damaged since it started

	Encoders uint64 // bit set of working encoders, numbered by the caller; 0 if not reported
	NoFFmpeg bool   // it can neither convert nor check uploads

	Stored    uint64 // bytes of the chunks on its disk
	Left      uint64 // chunks still to be copied to or from it
	LeftBytes uint64 // bytes of those
	Rate      uint64 // copy rate in bytes per second; 0: not copying
	Freeing   uint64 // bytes of unreferenced chunks on its disk
	FreeIn    uint64 // seconds until those are deleted, at most, in whole minutes
	Emptied   bool   // it is draining and has nothing left that others need

	CertificateEnds uint64 // expiry of its HTTPS certificate in Unix seconds, if that is soon or past; else 0
	Unjailed        uint64 // 1 if the system supports the FFmpeg sandbox but it is not in use

	WaitingUploads uint64 // that only it has
	RefusedUploads uint64 // how many of those were refused
	WaitingChanges uint64 // made offline, and not synced yet

	HelperNews uint64 // changes when there is news about the helpers that it hosts; 0: it has had none
}

// A Load describes how busy a node is. It is gossiped in rounded form, as a hint for scheduling and
// for display.
type Load struct {
	CPU         float64 // 0 to 1, of all processors
	MemoryUsed  uint64  // bytes
	MemoryTotal uint64
	DiskFree    uint64 // bytes, on the data disk
	DiskTotal   uint64
	NetRx       uint64 // bytes a second, without loopback
	NetTx       uint64
	ClockOff    bool // its clock is far from the leader's
	LogLow      bool // its log disk is almost full, so it should not vote
	LogHalted   bool // its log cannot be written, so Raft is halted
	Work
}

// A report is a gossip message with a node's load. The epoch and sequence number filter out
// replayed and late messages.
type report struct {
	id    state.NodeID
	epoch uint64 // identifies the run of the node's process
	seq   uint32 // counts from 1 in each run
	load  Load
}

const reportVersion = 1

const (
	mebi = 1 << 20
	kibi = 1 << 10
)

// A number is a field that is encoded as a varint, in multiples of unit.
type number struct {
	at   *uint64
	unit uint64
}

// numbers returns the numeric fields in wire order. Every version sends the first eight. New fields
// must be appended. shared has Unjailed in its lowest bit, and above that HelperNews, which is 0 while older versions listen.
func (l *Load) numbers(tasks, slots, shared *uint64) []number {
	return []number{
		{&l.MemoryUsed, mebi}, {&l.MemoryTotal, mebi}, {&l.DiskFree, mebi}, {&l.DiskTotal, mebi}, {&l.NetRx, kibi}, {&l.NetTx, kibi}, {tasks, 1}, {slots, 1},
		{&l.Encoders, 1}, {&l.Damaged, 1}, {&l.Stored, mebi}, {&l.LeftBytes, mebi}, {&l.Left, 1}, {&l.Rate, mebi},
		{&l.Freeing, mebi}, {&l.FreeIn, 60}, {&l.CertificateEnds, 1}, {shared, 1}, {&l.WaitingUploads, 1}, {&l.RefusedUploads, 1}, {&l.WaitingChanges, 1},
	}
}

const requiredNumbers = 8

// flags returns the fields of the flag byte, lowest bit first.
func (l *Load) flags() [8]*bool {
	return [8]*bool{&l.Full, &l.Broken, &l.GivenUp, &l.Emptied, &l.LogLow, &l.LogHalted, &l.NoFFmpeg, &l.ClockOff}
}

// flagByte returns the encoded flag byte.
func (l Load) flagByte() (bits byte) {
	for i, set := range l.flags() {
		if *set {
			bits |= 1 << i
		}
	}
	return bits
}

// encode returns the wire format, about 55 bytes: version (1 byte), ID (16), epoch (8), seq (4),
// CPU in 255ths (1), flags (1), then the numbers.
func (r report) encode() []byte {
	l := r.load
	l.Work = l.Work.rounded()
	tasks, slots := uint64(max(l.Tasks, 0)), uint64(max(l.Slots, 0))
	shared := l.HelperNews<<1 | min(l.Unjailed, 1)
	id := rawID(r.id)
	out := append(make([]byte, 0, 64), reportVersion)
	out = append(out, id[:]...)
	out = binary.BigEndian.AppendUint64(out, r.epoch)
	out = binary.BigEndian.AppendUint32(out, r.seq)
	out = append(out, byte(math.Round(min(max(l.CPU, 0), 1)*255)), l.flagByte())
	for _, n := range l.numbers(&tasks, &slots, &shared) {
		out = binary.AppendUvarint(out, *n.at/n.unit)
	}
	return out
}

// decodeReport reads what encode wrote. It ignores fields appended by newer versions.
func decodeReport(in []byte) (report, bool) {
	const fixed = 1 + 16 + 8 + 4 + 1 + 1
	if len(in) < fixed || in[0] < reportVersion {
		return report{}, false
	}
	r := report{
		id:    state.NodeID(hex.EncodeToString(in[1:17])),
		epoch: binary.BigEndian.Uint64(in[17:]),
		seq:   binary.BigEndian.Uint32(in[25:]),
	}
	r.load.CPU = float64(in[29]) / 255
	for i, flag := range r.load.flags() {
		*flag = in[30]&(1<<i) != 0
	}
	var tasks, slots, shared uint64
	in = in[fixed:]
	for i, n := range r.load.numbers(&tasks, &slots, &shared) {
		if i >= requiredNumbers && len(in) == 0 {
			break // sent by an older version
		}
		sent, size := binary.Uvarint(in)
		if size <= 0 || sent > math.MaxUint64/n.unit {
			return report{}, false
		}
		*n.at, in = sent*n.unit, in[size:]
	}
	if tasks > math.MaxInt32 || slots > math.MaxInt32 {
		return report{}, false
	}
	r.load.Tasks, r.load.Slots, r.load.Unjailed, r.load.HelperNews = int(tasks), int(slots), shared&1, shared>>1
	return r, true
}

// rounded returns w as other nodes receive it. Remaining work is rounded up, so that it does not
// appear as zero.
func (w Work) rounded() Work {
	w.Stored, w.LeftBytes, w.Rate, w.Freeing = w.Stored/mebi*mebi, roundUpMiB(w.LeftBytes), roundUpMiB(w.Rate), w.Freeing/mebi*mebi
	return w
}

// roundUpMiB rounds bytes up to whole MiB.
func roundUpMiB(n uint64) uint64 { return (n/mebi + min(1, n%mebi)) * mebi }

// differs reports whether the change from a to b is large enough to broadcast.
func differs(a, b Load) bool {
	share := func(x, y, of uint64) float64 {
		return math.Abs(float64(x)-float64(y)) / float64(max(of, 1))
	}
	return a.Work.rounded() != b.Work.rounded() || a.flagByte() != b.flagByte() ||
		math.Abs(a.CPU-b.CPU) > 0.05 ||
		share(a.MemoryUsed, b.MemoryUsed, b.MemoryTotal) > 0.02 ||
		share(a.DiskFree, b.DiskFree, b.DiskTotal) > 0.01 ||
		share(a.NetRx, b.NetRx, max(a.NetRx, b.NetRx, mebi)) > 0.2 ||
		share(a.NetTx, b.NetTx, max(a.NetTx, b.NetTx, mebi)) > 0.2
}
