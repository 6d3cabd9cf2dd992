package plan

// A Survey finds out what the headers of a video do not say: its black bars, its scan type, and whether its shape
// changes. It says which frames to decode, and turns what they show into the request of the job. Its methods are pure.
type Survey struct{ plan Plan }

// Survey returns the survey that comes before the job.
func (p Plan) Survey() Survey { return Survey{plan: p} }
