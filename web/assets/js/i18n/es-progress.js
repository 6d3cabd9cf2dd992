// @ts-check
// Spanish texts for the progress and the results of jobs.
export default {
  'jobs.incomplete': 'Incompleta',
  'jobs.flawed': 'Con avisos',
  'jobs.readyFlawed': '{name} se convirtió con un aviso. {flaw}',
  'jobs.someFlawed.one': '{n} conversión terminó con un aviso',
  'jobs.someFlawed.other': '{n} conversiones terminaron con avisos',
};
