package jobs_test

import (
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestComparisonSaysWhichFileIsMissing(t *testing.T) {
	r := apitest.New(t)
	job := r.Queue("ana", "holiday.mp3")
	compare := func(query string) *apitest.Reply {
		return r.Do(apitest.Request{Method: "GET", Path: "/jobs/" + job + "/comparison" + query, As: "ana"})
	}
	apitest.WantParts(t, string(compare("").Want(409).Body), "only a completed conversion")

	r.Assign(job)
	r.Finish(job, "smaller")
	compare("?at=1.5").Want(200)
	compare("?at=-1").Refused(400, "at")

	done := apitest.Read[api.Job](r.Do(apitest.Request{Method: "GET", Path: "/jobs/" + job, As: "ana"}).Want(200))
	r.Do(apitest.Request{Method: "DELETE", Path: "/media/holiday.mp3", As: "ana"}).Want(200)
	apitest.WantParts(t, string(compare("").Want(409).Body), "the input was deleted")
	r.Do(apitest.Request{Method: "DELETE", Path: "/media/" + done.OutputID, As: "ana"}).Want(200)
	apitest.WantParts(t, string(compare("").Want(409).Body), "the result was deleted")
}
