// @ts-check
// English texts for the kinds of tasks.
export default {
  'task.kind.convert': 'Whole file',
  'task.kind.audio': 'Audio',
  'task.kind.extract': 'Extract audio',
  'task.kind.audio_piece': 'Audio segment',
  'task.kind.assembly': 'Merge and verify',
  'task.kind.first_pass': 'First pass',
  'task.kind.sample': 'Sample',
  'task.kind.estimate': 'Estimate',
};
