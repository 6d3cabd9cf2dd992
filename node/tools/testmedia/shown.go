package testmedia

import (
	"context"
	"fmt"
)

// palettes are colours of the sky, the horizon and the hills, as red, green and blue.
var palettes = [][3][3]int{
	{{40, 60, 130}, {250, 170, 120}, {120, 80, 130}},
	{{30, 130, 170}, {215, 240, 225}, {50, 150, 120}},
	{{225, 95, 80}, {255, 215, 140}, {170, 75, 70}},
	{{15, 25, 70}, {70, 140, 185}, {45, 80, 130}},
	{{90, 170, 215}, {255, 235, 190}, {235, 165, 85}},
	{{95, 55, 150}, {255, 160, 175}, {110, 70, 160}},
	{{15, 95, 105}, {255, 205, 130}, {30, 115, 115}},
}

// Picture writes a presentable image of the given size: a crop of the image file from or, if from
// is empty, hills under a sky. Each seed gives a different image.
func Picture(ctx context.Context, path, from string, width, height, seed int) error {
	fill := fmt.Sprintf("scale=%d:%d:force_original_aspect_ratio=increase,crop=%[1]d:%[2]d", width, height)
	if from != "" {
		return ffmpeg(ctx, "-i", from, "-vf", fill, "-frames:v", "1", "-q:v", "3", path)
	}
	hill := func(far int) string { // where one begins, from above
		return fmt.Sprintf("%d+%d*sin(X/%d+%d)+14*sin(X/%d)", 380+85*far, 50-8*far, 150+17*(seed%7)-25*far, seed+3*far, 61+7*far)
	}
	sun := fmt.Sprintf("lt(hypot(X-%d,Y-%d),%d)", 520+seed*53%260, 210+seed*37%130, 60+seed*11%40)
	colours := palettes[seed%len(palettes)]
	shade := func(channel, light int) string {
		sky, horizon, ground := colours[0][channel], colours[1][channel], colours[2][channel]
		return fmt.Sprintf(`if(gt(Y,%s),%d,if(gt(Y,%s),%d,if(gt(Y,%s),%d,if(%s,%d,%d+Y*%d/440))))`, hill(2),
			ground*2/5, hill(1), ground*2/3, hill(0), ground, sun, light, sky, horizon-sky)
	}
	scene := fmt.Sprintf("color=s=1280x720:r=1:d=1,format=gbrp,geq=r='%s':g='%s':b='%s',format=yuv444p,%s", shade(0, 255), shade(1, 240), shade(2, 215), fill)
	return ffmpeg(ctx, "-f", "lavfi", "-i", scene, "-frames:v", "1", "-q:v", "3", path)
}

// Still writes a silent film that shows one image.
func Still(ctx context.Context, path, picture string, seconds float64) error {
	return ffmpeg(ctx, "-i", picture, "-vf", "format=yuv420p,loop=-1:1:0,setpts=N*4/TB", "-r", "1/4",
		"-t", fmt.Sprint(seconds), "-c:v", "libx264", "-preset", "ultrafast", "-g", "50", path)
}

// Release converts an audio file to an MP3 with a cover and tags.
func Release(ctx context.Context, path, sound, cover string, tags map[string]string) error {
	args := []string{
		"-i", sound, "-i", cover, "-map", "0", "-map", "1", "-c:a", "libmp3lame", "-b:a", "128k", "-c:v", "mjpeg",
		"-disposition:v", "attached_pic",
	}
	for name, value := range tags {
		args = append(args, "-metadata", name+"="+value)
	}
	return ffmpeg(ctx, append(args, path)...)
}
