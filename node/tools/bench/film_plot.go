package main

import (
	"fmt"
	"math"
	"strings"
)

// A plotPoint is the time of the 30 GB film on some machines.
type plotPoint struct {
	machines int
	minutes  float64
}

// plotSVG draws the series beside plain ffmpeg and the limit. It has no background, and its colours
// are readable on white and on black.
func plotSVG(series []plotPoint) string {
	const left, right, top, bottom, mostMachines = 50.0, 590.0, 50.0, 310.0, 32
	const grey, blue, orange, green = "#7d8590", "#2f81f7", "#d9660b", "#2da44e"
	highest := limitMinutes(1)
	for _, p := range series {
		highest = max(highest, p.minutes)
	}
	highest = 10 * math.Ceil(highest/10)
	x := func(machines int) float64 {
		return left + 20 + (right-left-40)*math.Log(float64(machines))/math.Log(mostMachines)
	}
	y := func(minutes float64) float64 { return bottom - (bottom-top)*minutes/highest }
	var svg strings.Builder
	add := func(format string, args ...any) { fmt.Fprintf(&svg, format+"\n", args...) }
	add(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 640 360" width="640" height="360" role="img"`)
	add(` font-family="sans-serif" font-size="13" text-anchor="middle" fill="%s">`, grey)
	const title = "Minutes to encode a 30 GB film over gigabit Ethernet (simulated)"
	add(`<title>%[1]s</title><text x="320" y="22" font-size="15">%[1]s</text><text x="320" y="352">machines with 16 threads</text>`, title)
	for minutes := 0.0; minutes <= highest; minutes += 10 {
		add(`<path d="M%g %.1fH%g" stroke="%s" opacity=".3"/><text x="%g" y="%.1f">%g</text>`, left, y(minutes), right, grey, left-16, y(minutes)+4, minutes)
	}
	var limit, measured []string
	for machines := 1; machines <= mostMachines; machines++ {
		limit = append(limit, fmt.Sprintf("%.1f,%.1f", x(machines), y(limitMinutes(machines))))
	}
	for _, p := range series {
		measured = append(measured, fmt.Sprintf("%.1f,%.1f", x(p.machines), y(p.minutes)))
		add(`<text x="%.1f" y="%g">%d</text><circle cx="%.1[1]f" cy="%.1[4]f" r="4" fill="%[5]s"/>`, x(p.machines), bottom+18, p.machines, y(p.minutes), blue)
		add(`<text x="%.1f" y="%.1f" fill="%s">%.1f</text>`, x(p.machines)+8, y(p.minutes)-10, blue, p.minutes)
	}
	add(`<g fill="none" stroke-width="2"><path d="M%g %.1fH%g" stroke="%s" stroke-dasharray="8 5"/>`, left, y(limitMinutes(1)), right, orange)
	add(`<polyline points="%s" stroke="%s" stroke-dasharray="2 4"/>`, strings.Join(limit, " "), green)
	add(`<polyline points="%s" stroke="%s"/></g>`, strings.Join(measured, " "), blue)
	add(`<text x="%g" y="%.1f" text-anchor="end" fill="%s">ffmpeg on one machine</text>`, right, y(limitMinutes(1))+16, orange)
	add(`<text x="%.1f" y="%.1f" text-anchor="end" fill="%s">limit of line and processors</text>`, x(5), y(limitMinutes(5))+22, green)
	add(`<text x="%g" y="%.1f" text-anchor="start" fill="%s">malla</text></svg>`, right-8, y(series[len(series)-1].minutes)+4, blue)
	return svg.String()
}
