package ffmpeg

// An Urgency is the CPU priority of a child process. The zero value is that of video conversions.
type Urgency int

const (
	Background Urgency = iota - 1 // nobody is waiting, as for previews made in advance
	Film                          // a user is waiting for a job known to be slow
	Quick                         // a user is waiting for a job that should be quick
	Watched                       // playback stalls if this is late
)

// niceness returns the Unix nice value. Children always rank below the node itself, which keeps the
// mesh alive. Each step changes the CPU weight by a quarter. Only root can lower the value, so a
// child keeps its initial one.
func (u Urgency) niceness() int {
	switch u {
	case Background:
		return 19
	case Quick:
		return 3
	case Watched:
		return 1
	}
	return 12
}

// priority returns the urgency at which the child runs. At low priority, songs still go ahead of films.
func (c child) priority() Urgency {
	switch {
	case !c.lowPriority:
		return c.limits.urgency
	case c.limits.urgency >= Quick:
		return Film
	}
	return Background
}
