package ffmpeg

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"slices"

	"malla/node/media"
)

// StreamHash returns a hex SHA-256 of the encoded audio, video, subtitles, data tracks and attachments
// of the file at the absolute path.
// Files that differ only in tags and covers have the same hash. It reads the whole file but
// decodes nothing. Errors are as for [Runner.Probe].
func (r *Runner) StreamHash(ctx context.Context, path string, info media.Info) (string, error) {
	limits := r.ReadLimits(info.Size, Quick)
	sum := sha256.New()
	res, err := examine(ctx, path, limits, func() (outcome, error) {
		sum.Reset()
		return runChild(ctx, r.tools.ffmpeg(hashArgs(path, info), sum, limits))
	})
	if err != nil {
		return "", probeFailure(err, path, res)
	}
	if !res.ok {
		return "", unreadable(info.Container, path, res)
	}
	return hex.EncodeToString(sum.Sum(nil)), nil
}

// hashArgs returns the ffmpeg arguments that hash the packets. An upper-case V selects video
// without covers.
func hashArgs(path string, info media.Info) []string {
	args := append(QuietArgs("error", 1), "-threads", "1")
	args = append(args, largeWAVArgs(info)...)
	args = append(args, guardArgs(info.Container, MediaDecoders)...)
	args = append(args, "-i", "file:"+path)
	if slices.ContainsFunc(info.Streams, func(s media.Stream) bool { return s.Type != "audio" && s.Type != "video" }) {
		// Unlike hash, framehash covers the times of subtitles, and the headers that hold styles and attachments.
		args = append(args, "-map", "0:s?", "-map", "0:d?", "-map", "0:t?", "-c", "copy", "-f", "framehash", "-hash", "sha256", "-")
	}
	return append(args, "-map", "0:V?", "-map", "0:a?", "-c", "copy", "-f", "hash", "-hash", "sha256", "-")
}
