package node

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"malla/cluster/schedule"
	"malla/cluster/state"
	"malla/node/ffmpeg"
)

// waitingReason returns a function that tells users why no node takes a task, or returns "". It remembers its answers.
func (p *peers) waitingReason(view *state.View) func(*state.Job, *state.Task) string {
	type kind struct {
		needs   uint64
		helpers bool // may be used
	}
	known := map[kind]string{}
	return func(job *state.Job, k *state.Task) string {
		of := kind{k.Needs, view.CountHelpers() == 0 || schedule.MayLend(job, k, view) || schedule.MayRunOnHost(job, k, view)}
		reason, ok := known[of]
		switch {
		case ok:
		case of.helpers:
			reason = waitingReason(p.workerInfos(), k.Needs, time.Now())
		default:
			if reason = waitingReason(p.nodeInfos(), k.Needs, time.Now()); reason != "" || len(ableWorkers(p.nodeInfos(), k.Needs)) == 0 {
				reason = strings.TrimSpace("This needs a node that stores files: convert-only nodes have failed at it, or may not see it. " + reason)
			}
		}
		known[of] = reason
		return reason
	}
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
