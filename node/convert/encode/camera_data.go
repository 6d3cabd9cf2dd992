package encode

import (
	"fmt"
	"os"
	"strconv"

	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/mediafile"
)

func (e *Encoder) readCameraData(in *ffmpeg.MultiFile) (data []byte, ok bool) {
	defer e.runner.RecoverParser()
	return mediafile.CameraData(in, in.Size)
}

// cameraFile returns the path of the temporary file that passes the camera data to the muxer.
func (a attempt) cameraFile() string { return a.Output + ".camera" }

// writeCameraData writes that file if there is any. The caller removes it.
func (a attempt) writeCameraData() error {
	if a.read.camera == nil {
		return nil
	}
	if err := os.WriteFile(a.cameraFile(), a.read.camera, 0o600); err != nil {
		return fmt.Errorf("write the camera data: %w", err)
	}
	return nil
}

// attachCameraArgs returns the arguments that attach the camera data, after the fonts and the cover.
func attachCameraArgs(a attempt) []string {
	if a.read.camera == nil {
		return nil
	}
	of := "-metadata:s:t:" + strconv.Itoa(len(a.tracks.Kept("attachment", "cover")))
	return []string{"-attach", "file:" + a.cameraFile(), of, "mimetype=application/octet-stream", of, "filename=" + media.CameraFile}
}
