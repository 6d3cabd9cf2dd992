package mpegaudio

// ac3BitRates are in kbit/s (ATSC A/52, table 5.18).
var ac3BitRates = [19]int{32, 40, 48, 56, 64, 80, 96, 112, 128, 160, 192, 224, 256, 320, 384, 448, 512, 576, 640}

// ac3Frame reads an AC-3 header (ATSC A/52, section 5.3).
func ac3Frame(b []byte) (int, uint32) {
	if len(b) < 6 || b[0] != 0x0b || b[1] != 0x77 || b[5]>>3 > 10 {
		return 0, 0
	}
	rate, size := b[4]>>6, int(b[4]&0x3f)
	if rate == 3 || size/2 >= len(ac3BitRates) {
		return 0, 0
	}
	kbit := ac3BitRates[size/2]
	length := [3]int{4 * kbit, 2 * (320*kbit/147 + size&1), 6 * kbit}[rate]
	return length, uint32(rate)<<8 | uint32(b[5]>>3)
}

// eac3Frame reads an E-AC-3 header (ATSC A/52, annex E).
func eac3Frame(b []byte) (int, uint32) {
	if len(b) < 6 || b[0] != 0x0b || b[1] != 0x77 || b[5]>>3 < 11 || b[5]>>3 > 16 {
		return 0, 0
	}
	return 2 * (int(b[2]&7)<<8 | int(b[3]) + 1), uint32(b[4]>>6)<<8 | uint32(b[5]>>3)
}
