package mpeg

// SniffTransport checks for five consecutive packets of 188 bytes, or 192 (Blu-ray and cameras), or 204
// (with error correction). A recording may start in the middle of a packet.
func SniffTransport(head []byte) bool {
	const packets = 5
	for _, size := range []int{188, 192, 204} {
		for start := 0; start < size && start+size*packets <= len(head); start++ {
			good := 0
			for good < packets && isTSHeader(head[start+good*size:]) {
				good++
			}
			if good == packets {
				return true
			}
		}
	}
	return false
}

// isTSHeader checks the sync byte, the error bit, and that the packet has a payload or adaptation
// field. The last check excludes text made of the letter G.
func isTSHeader(b []byte) bool {
	return b[0] == 0x47 && b[1]&0x80 == 0 && b[3]&0x30 != 0
}

// SniffProgram checks the marker bits of a pack header, MPEG-2 or MPEG-1.
func SniffProgram(head []byte) bool {
	return len(head) >= 12 && (head[4]&0xc4 == 0x44 || head[4]&0xf1 == 0x21)
}

// SniffVideo checks the codes for the shape and the frame rate in a sequence header, and its marker bit (ITU-T H.262, section 6.2.2.1).
func SniffVideo(head []byte) bool {
	return len(head) >= 12 && head[7]>>4 != 0 && head[7]&15 != 0 && head[10]&0x20 != 0
}
