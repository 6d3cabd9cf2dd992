// @ts-check
// Spanish texts for the progress and the results of jobs.
export default {
};
