package spec

import (
	"maps"
	"strings"
)

// encoderParams lists the parameters that users may set, by encoder. Each must give all segments the same headers,
// must not count frames, and must not name a file.
var encoderParams = map[string]map[string]paramType{
	"libx264": withFlags("psy cabac 8x8dct weightb mixed-refs chroma-me fast-pskip dct-decimate mbtree constrained-intra", x26xParams, map[string]paramType{
		"aq-mode": whole(0, 3), "psy-rd": {max: 10, pair: true}, "ref": whole(1, 16), "weightp": whole(0, 2), "b-bias": whole(-90, 100),
		"b-pyramid": oneOf("none strict normal 0 1 2"), "me": oneOf("dia hex umh esa tesa"), "merange": whole(4, 1024), "subme": whole(0, 11),
		"trellis": whole(0, 2), "direct": oneOf("none spatial temporal auto"), "chroma-qp-offset": whole(-12, 12), "nr": whole(0, 1000),
		"deadzone-inter": whole(0, 32), "deadzone-intra": whole(0, 32), "slices": whole(0, 32), "qcomp": number(0, 1),
		"partitions": {words: strings.Fields("all none p8x8 p4x4 b8x8 i8x8 i4x4"), list: true},
	}),
	"libx265": withFlags("rect amp strong-intra-smoothing sao limit-sao sao-non-deblock limit-modes early-skip fast-intra b-intra tskip tskip-fast cutree "+
		"b-pyramid weightp weightb signhide temporal-mvp wpp hdr10-opt aq-motion hevc-aq rd-refine ssim-rd constrained-intra", x26xParams, map[string]paramType{
		"aq-mode": whole(0, 4), "psy-rd": number(0, 5), "psy-rdoq": number(0, 50), "rd": whole(1, 6), "rdoq-level": whole(0, 2), "rskip": whole(0, 2),
		"rskip-edge-threshold": whole(0, 100), "selective-sao": whole(0, 4), "ctu": oneOf("16 32 64"), "min-cu-size": oneOf("8 16 32"),
		"max-tu-size": oneOf("4 8 16 32"), "qg-size": oneOf("8 16 32 64"), "tu-intra-depth": whole(1, 4), "tu-inter-depth": whole(1, 4),
		"limit-tu": whole(0, 4), "limit-refs": whole(0, 3), "me": oneOf("dia hex umh star sea full 0 1 2 3 4 5"), "merange": whole(0, 1024),
		"subme": whole(0, 7), "max-merge": whole(1, 5), "ref": whole(1, 6), "bframe-bias": whole(-90, 100), "lookahead-slices": whole(0, 16),
		"cbqpoffs": whole(-12, 12), "crqpoffs": whole(-12, 12), "nr-intra": whole(0, 2000), "nr-inter": whole(0, 2000), "qcomp": number(0.5, 1),
	}),
	"libsvtav1": withFlags("film-grain-denoise adaptive-film-grain enable-qm enable-variance-boost scd enable-overlays enable-cdef enable-restoration "+
		"enable-mfmv enable-dg", map[string]paramType{
		"tune": whole(0, 2), "film-grain": whole(0, 50), "keyint": keyint, "mbr": whole(16, 100_000), "qm-min": whole(0, 15), "qm-max": whole(0, 15),
		"chroma-qm-min": whole(0, 15), "chroma-qm-max": whole(0, 15), "variance-boost-strength": whole(1, 4), "variance-octile": whole(1, 8),
		"variance-boost-curve": whole(0, 2), "ac-bias": number(0, 8), "tf-strength": whole(0, 4), "enable-tf": whole(0, 2), "sharpness": whole(-7, 7),
		"qp-scale-compress-strength": whole(0, 3), "luminance-qp-bias": whole(0, 100), "scm": whole(0, 2), "lookahead": whole(-1, 120),
		"aq-mode": whole(0, 2), "enable-dlf": whole(0, 2), "fast-decode": whole(0, 2), "tile-rows": whole(0, 6), "tile-columns": whole(0, 4),
		"hierarchical-levels": whole(3, 5), "max-tx-size": oneOf("32 64"),
	}),
}

var keyint = paramType{min: 1, max: 10_000, whole: true, seconds: true}

// x26xParams are the same in x264 and x265. In both, deblock=0 sets a strength, so no-deblock has a name of its own.
var x26xParams = withFlags("no-deblock open-gop aud", map[string]paramType{
	"aq-strength": number(0, 3), "deblock": {min: -6, max: 6, whole: true, pair: true}, "bframes": whole(0, 16), "b-adapt": whole(0, 2),
	"rc-lookahead": whole(0, 250), "scenecut": whole(0, 100), "keyint": keyint, "min-keyint": whole(0, 10_000), "qpmin": whole(0, 69),
	"qpmax": whole(1, 69), "qpstep": whole(1, 69), "ipratio": number(1, 10), "pbratio": number(1, 10), "cplxblur": number(0, 999),
	"qblur": number(0, 99), "vbv-maxrate": whole(16, 800_000), "vbv-bufsize": whole(16, 800_000),
})

func withFlags(names string, others ...map[string]paramType) map[string]paramType {
	all := map[string]paramType{}
	for name := range strings.FieldsSeq(names) {
		all[name] = flag
	}
	for _, more := range others {
		maps.Copy(all, more)
	}
	return all
}

// refusedParams explains the parameters that users are likely to try.
var refusedParams = []struct{ names, why string }{
	{"stats dump-yuv opencl-clbin cqmfile cqm csv analysis-save analysis-reuse-file analysis-load scaling-list lambda-file dhdr10-info nalu-file " +
		"film-grain aom-film-grain fgs-table roi-map-file qpfile zonefile recon dolby-vision-rpu", "names a file, which no conversion may do; omit it"},
	{"zones chunk-start chunk-end frame-dup opt-qp-pps opt-ref-list-length-pps intra-refresh repeat-headers annexb stitchable nal-hrd hrd " +
		"irefresh-type vbv-init vbv-end", "would keep the segments of a film from being merged; omit it"},
	{"threads sliced-threads lookahead-threads frame-threads pools numa-pools lp pin pass log-level rc qp lossless fps-num fps-denom " +
		"colorprim transfer colormatrix range master-display max-cll hdr10 mastering-display content-light", "is set by malla; omit it"},
}

// paramOptions maps parameters to the options that do the same.
var paramOptions = map[string]string{
	"crf": "crf", "preset": "preset", "profile": "profile", "tune": "tune", "level": "level", "level-idc": "level", "fps": "fps",
	"bitrate": "video_bitrate", "tbr": "video_bitrate", "input-depth": "video_bit_depth", "keyint": "keyframe_interval",
	"vbv-maxrate": "max_bitrate", "mbr": "max_bitrate", "film-grain": "film_grain",
}
