package tagmap

// MaxCount is the most tags that a file may have. FFmpeg compares each tag with all earlier
// ones: 5000 take half a second, 20,000 take four, and more take minutes.
const MaxCount = 5000

// MaxBytes limits the tags that are read from one file.
const MaxBytes = 4 << 20

// MaxField is the most bytes that are read of a field other than a picture.
const MaxField = 64 << 10

// MaxValues is the most values that are read from one frame.
const MaxValues = 100
