package proof

import (
	"cmp"
	"context"
	"strconv"
)

// compareCopied compares a video that was not encoded by its packets, and decodes only its first frames. If that does not
// prove it equal, doubt says why.
func (c *comparison) compareCopied(ctx context.Context, video pair) (doubt string, err error) {
	if video.in.Codec != video.out.Codec || video.in.Header != video.out.Header {
		return "the copy has another codec header", nil
	}
	var original, result packetList
	ofOriginal := original.hashed(strconv.Itoa(video.in.Index), "")
	ofResult := result.hashed(strconv.Itoa(video.out.Index), "")
	if err := cmp.Or(c.list(ctx, c.original, ofOriginal), c.list(ctx, c.result, ofResult)); err != nil {
		return "the packets cannot be listed", unlessUnreadable(err)
	}

	isWhole := len(original.times) > 0 && video.in.Stored <= len(original.times) && !result.doubtful
	if !isWhole || !original.hasTimesOf(&result) || original.lastRun() != result.lastRun() {
		return "the copy has other packets", nil
	}
	if original.times[0] < 0 || result.times[0] < 0 {
		return "an edit list may hide frames", nil
	}
	return "", c.decodeBoth(ctx, video, headFrames)
}
