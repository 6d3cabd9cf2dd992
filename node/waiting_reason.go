package node

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"malla/node/ffmpeg"
)

// waitingReason tells users why no node takes tasks that need these encoders, or returns "".
func (p *peers) waitingReason(needs uint64) string {
	return waitingReason(p.nodeInfos(), needs, time.Now())
}

func waitingReason(nodes []nodeInfo, needs uint64, now time.Time) string {
	var encoders []uint64
	var reasons []string
	for _, k := range nodes {
		_, works := k.worker()
		r, has := k.record, k.member.Load.Encoders
		switch {
		case has != 0 && needs&^has != 0:
			if works {
				encoders = append(encoders, has)
			}
		case k.member.CutOff && len(k.member.UnreachableFrom) > 0:
			reasons = append(reasons, r.Name+" cannot be reached")
		case r.ConvertOnly && !k.alive():
			reasons = append(reasons, r.Name+" is switched off")
		case !works:
		case r.Faulty:
			reasons = append(reasons, r.Name+" is paused because it made wrong pictures")
		case r.Paused:
			reasons = append(reasons, r.Name+" is paused")
		case r.OffHours(now):
			reasons = append(reasons, fmt.Sprintf("%s converts only during %s (%s)", r.Name, r.Hours, r.TimeZone()))
		default:
			return ""
		}
	}
	slices.Sort(encoders)
	missing := ffmpeg.MissingEncoders(needs, encoders)
	if len(reasons) == 0 {
		return missing
	}
	const named = 3
	if len(reasons) > named {
		reasons = append(reasons[:named], fmt.Sprintf("and %d more", len(reasons)-named))
	}
	return strings.TrimSpace("No node can convert this now: " + strings.Join(reasons, "; ") + ". " + missing)
}
