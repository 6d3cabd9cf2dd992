// @ts-check
// English texts for the progress and the results of jobs.
export default {
  'jobs.incomplete': 'Incomplete',
  'jobs.flawed': 'Has warnings',
  'jobs.readyFlawed': '{name} was converted with a warning. {flaw}',
  'jobs.someFlawed.one': '{n} conversion finished with a warning',
  'jobs.someFlawed.other': '{n} conversions finished with warnings',
};
