// Checks openapi.json with Redocly's recommended rules, and fails for warnings too.
const { createConfig, lint } = require('@redocly/openapi-core');

const exceptions = [
  'operation-2xx-response #/paths/~1auth~1provider~1callback/get/responses', // it only redirects
  'no-path-trailing-slash #/paths/~1files~1', // the usual endpoint of tus
];

async function main() {
  const config = await createConfig({ extends: ['recommended-strict'] });
  for (const problem of await lint({ ref: 'openapi.json', config })) {
    const where = `${problem.ruleId} ${problem.location[0].pointer}`;
    if (exceptions.includes(where)) continue;
    console.log(where, problem.message);
    process.exitCode = 1;
  }
}

main();
