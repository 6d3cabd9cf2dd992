package api

import (
	"fmt"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
)

// Values of Finding.Kind for HTTPS certificates.
const (
	FoundExpired  = "expired"  // certificates have expired, and browsers reject them
	FoundExpiring = "expiring" // certificates expire soon and have not been renewed
)

// certificateText returns the message for a certificate finding.
func (f Finding) certificateText() string {
	what := "the HTTPS certificate for " + strings.Join(f.Nodes, ", ") + " "
	if f.Kind == FoundExpired {
		what += "expired " + span(f.For) + " ago, and browsers reject it"
	} else {
		what += "expires in " + span(f.Left)
	}
	return what + ": replace the certificate files; if renewal is automatic, check the node's log for errors"
}

// String returns an English message with advice. The web page has its own, translated messages.
func (f Finding) String() string {
	who, are, them := strings.Join(f.Nodes, ", "), "is", "it"
	if len(f.Nodes) > 1 {
		are, them = "are", "them"
	}
	plural := func(one, many string) string {
		if len(f.Nodes) > 1 {
			return many
		}
		return one
	}
	disks, its := plural("the disk on ", "the disks on ")+who+" "+are, plural("its", "their")
	switch f.Kind {
	case FoundNoNetwork:
		return who + " has no network connection to the other nodes: check its cable or Wi-Fi, and the router; it reconnects by itself"
	case FoundMoved:
		return who + " has a new address, and has not found the other nodes yet: if they are running, open UDP port 1900 in all firewalls, " +
			"or restart them once with --join and its address"
	case FoundUnreachable:
		return fmt.Sprintf("%s cannot reach %s, although %s running: open %s --peer and --gossip ports in the firewall (by default 7947 and 7946), or check the VPN",
			strings.Join(f.From, ", "), who, plural("it is", "they are"), its)
	case FoundCutOff:
		return who + " does not list or play files until it has a leader again, because it would not learn if somebody lost access"
	case FoundStopped:
		return f.stoppedText()
	case FoundGone, FoundOff, FoundSilent:
		what := map[string]string{FoundGone: are + " offline", FoundOff: are + " stopped", FoundSilent: are + " unresponsive"}[f.Kind]
		if f.For > 0 {
			what = plural("has been", "have been") + strings.TrimPrefix(what, are)
		}
		return fmt.Sprintf("%s %s%s%s: start %s again, or %s", who, what, lasting(f.For), f.risks(), them, f.giveUp(them))
	case FoundLost:
		return fmt.Sprintf("%s lost (%s): parts are missing from all disks. Run malla lost for a list and advice",
			numberOf(f.Count, "file is", "files are"), humanize.Bytes(uint64(f.Bytes)))
	case FoundDisk:
		return disks + " failing or read-only: repair or replace " + them + "; the other nodes replicate " + its + " files"
	case FoundHalted:
		return who + plural(" cannot write its log, so it cannot save changes: free up space on its disk",
			" cannot write their logs, so they cannot save changes: free up space on their disks")
	case FoundNoRoom:
		return "storage is full on all nodes: add a node or a disk, or delete files and empty the trash" + f.freeing()
	case FoundIdle:
		return numberOf(f.Count, "conversion is", "conversions are") +
			" queued, but no node can convert: start a node with FFmpeg, free disk space and --slots above 0"
	case FoundNoFFmpeg:
		return "FFmpeg is missing on " + who + ", so " + plural("it", "they") + " cannot convert files or accept uploads: install FFmpeg and restart " + them
	case FoundCopies:
		return "copies of " + humanize.Bytes(uint64(f.Bytes)) + " are missing; replication is in progress"
	case FoundRefused:
		return numberOf(f.Count, "upload was refused and is", "uploads were refused and are") + " only on " + who + ": run malla waiting --all to see why"
	case FoundWaiting:
		return numberOf(f.Count, "upload is", "uploads are") + " waiting to sync on " + who +
			", without a second copy: keep the originals, and run malla waiting --all for a list"
	case FoundChanges:
		return numberOf(f.Count, "change is", "changes are") + " waiting to sync on " + who
	case FoundRatings:
		return numberOf(f.Count, "video has", "videos have") + " an age rating that cannot be read, and may be hidden from children: " +
			"the web page lists them under Machines"
	case FoundZones:
		return "offline mode is off, so a zone that loses its connection may stop serving: if every zone should work on its own, run malla settings offline=true"
	case FoundFull:
		return disks + " full, so new files go to other nodes: add a node or a disk" + f.freeing()
	case FoundFilling:
		return "the disks will be full in about " + span(f.Left) + ": add a node or a disk"
	case FoundLow:
		return disks + " running out of space for the log: free up space"
	case FoundStuck:
		if f.Waits == WaitsUploads {
			return who + " cannot be drained until its waiting uploads sync or are discarded: run malla waiting --all for a list"
		}
		return who + " cannot be drained: run malla nodes to see why"
	case FoundClock:
		return plural("the clock on ", "the clocks on ") + who + " " + are + " wrong: turn on time synchronisation (NTP)"
	case FoundExpired, FoundExpiring:
		return f.certificateText()
	case FoundEdge:
		return "if one more voting node fails, the mesh becomes read-only: add a node"
	case FoundAlone:
		return "this mesh has one node, so there is no redundancy: add two nodes so that any one can fail (malla nodes invite)"
	case FoundPair:
		return "if either of the two nodes goes offline, the mesh becomes read-only: add a third node so that any one can fail (malla nodes invite)"
	case FoundExternal:
		return numberOf(f.Count, "external folder has", "external folders have") + " files that are only on " + who + ", and unavailable while " +
			plural("it", "their node") + " is offline: to keep copies on other nodes, run malla folders change DIR --copies 1"
	case FoundVersions:
		return "nodes run different versions, " + strings.Join(f.Versions, " and ") + ": upgrade them all"
	case FoundDraining:
		return who + " is being drained: " + humanize.Bytes(uint64(f.Bytes)) + " left"
	case FoundEmpty:
		return who + " " + are + " empty: you can stop and forget " + them
	case FoundAwaits:
		return "this mesh was restored from an older state, and " + who + " may have more files: start " + them +
			" with --rejoin, or remove " + them + " (malla nodes forget). Unknown files are kept on disk for " + span(f.Left)
	case FoundFaulty:
		return "FFmpeg on " + who + " made wrong pictures where other nodes did not, so conversions are paused there: " +
			"reinstall FFmpeg and test the memory, then run malla nodes resume"
	case FoundAside:
		return "conversions failed on " + who + " but succeeded on other nodes: check " + plural("its log", "their logs")
	case FoundUnjailed:
		return "FFmpeg on " + who + " is not sandboxed and can open any file that malla can: check the node's log for the cause and a fix"
	}
	return f.Kind + " " + who
}

// stoppedText returns the message for a mesh without a majority.
func (f Finding) stoppedText() string {
	effect := "the mesh is read-only"
	switch {
	case f.CutOff:
		effect = "nothing can be saved"
	case f.Offline:
		effect = "uploads, ratings and playlists wait on this node to sync (offline mode)"
	}
	if f.Left > 0 {
		effect += ", and this node stops playing files in " + span(f.Left) + " (the setting cut-off)"
	}
	if len(f.Nodes) == 0 {
		return fmt.Sprintf("only %d of %d voting nodes can be reached, so %s", f.Count, f.Of, effect)
	}
	are := "are"
	if f.Count == 1 {
		are = "is"
	}
	return fmt.Sprintf("only %d of %d voting nodes %s online, so %s: start %s again", f.Count, f.Of, are, effect, strings.Join(f.Nodes, ", "))
}

// giveUp says how to do without offline nodes.
func (f Finding) giveUp(them string) string {
	switch f.Cure {
	case CureStart:
		return "check the network"
	case CureShrink:
		return "continue with one node (malla nodes shrink)"
	case CureRecover:
		return "see malla recover --help if that is impossible"
	}
	return "remove " + them + " from the mesh permanently (malla nodes forget)"
}

// risks describes how the offline nodes affect files and writes.
func (f Finding) risks() string {
	text := map[string]string{"safe": "; nothing is lost", "away": "; some files are unavailable for now"}[f.Files]
	if f.Edge {
		text += "; another failure would make the mesh read-only"
	}
	return text
}

// freeing describes the space that will be freed automatically.
func (f Finding) freeing() string {
	if f.Bytes == 0 {
		return ""
	}
	return fmt.Sprintf("; deleted files will free up %s within %s", humanize.Bytes(uint64(f.Bytes)), span(f.Left))
}

func numberOf(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}

func lasting(seconds int64) string {
	if seconds <= 0 {
		return ""
	}
	return " for " + span(seconds)
}

// span formats a duration roughly: in days from two days on, and without seconds from one hour on.
func span(seconds int64) string {
	d := time.Duration(seconds) * time.Second
	switch {
	case d >= 48*time.Hour:
		return fmt.Sprintf("%d days", int(d.Hours()/24))
	case d >= time.Hour:
		return strings.TrimSuffix(d.Truncate(time.Minute).String(), "0s")
	}
	return d.String()
}
