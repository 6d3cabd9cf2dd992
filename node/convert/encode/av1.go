package encode

import (
	"fmt"
	"strconv"

	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/media"
)

// aomSpeeds has the speed of libaom for each of the [spec.Presets].
var aomSpeeds = []string{"8", "8", "7", "6", "6", "5", "4", "3", "2"}

// av1Args returns the options of an AV1 encoder, apart from its rate control.
func av1Args(v plan.Video, threads int) []string {
	args := []string{"-g:v:0", strconv.Itoa(v.KeyInterval())}
	if v.Codec.Name == spec.AOMAV1.Name {
		return append(args, "-cpu-used", aomSpeeds[v.Speed()], "-row-mt", "1")
	}
	// Without pin=0, some releases run all encoders of a machine on its first processors.
	return append(args, "-preset", strconv.Itoa(v.SVTSpeed()), "-svtav1-params", "lp="+strconv.Itoa(threads)+":pin=0"+svtLight(v)+rateParams(v)+chosenParams(v))
}

// svtLight is like [x265Light].
func svtLight(v plan.Video) (params string) {
	h := v.Header(plan.Encode)
	if m := h.Mastering; m != (media.Mastering{}) {
		params = ":mastering-display="
		for i, name := range []string{"G", "B", "R", "WP"} {
			params += fmt.Sprintf("%s(%.5f,%.5f)", name, float64(m.Points[2*i])/50_000, float64(m.Points[2*i+1])/50_000)
		}
		params += fmt.Sprintf("L(%.4f,%.4f)", float64(m.Max)/10_000, float64(m.Min)/10_000)
	}
	if h.Light != (media.LightLevel{}) {
		params += fmt.Sprintf(":content-light=%d,%d", h.Light.MaxCLL, h.Light.MaxFALL)
	}
	return params
}
