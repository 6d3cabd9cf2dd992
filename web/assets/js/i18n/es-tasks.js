// @ts-check
// Spanish texts for the kinds of tasks.
export default {
  'task.kind.convert': 'Archivo completo',
  'task.kind.audio': 'Audio',
  'task.kind.extract': 'Extracción del audio',
  'task.kind.audio_piece': 'Segmento de audio',
  'task.kind.assembly': 'Unión y verificación',
  'task.kind.first_pass': 'Primera pasada',
  'task.kind.sample': 'Muestra',
  'task.kind.estimate': 'Estimación',
};
