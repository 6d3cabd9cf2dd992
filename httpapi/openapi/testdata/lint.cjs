// Checks openapi.json with Redocly's recommended rules, and fails for warnings too.
const { createConfig, lint } = require('@redocly/openapi-core');

async function main() {
  const config = await createConfig({ extends: ['recommended-strict'] });
  for (const problem of await lint({ ref: 'openapi.json', config })) {
    console.log(problem.ruleId, problem.location[0].pointer, problem.message);
    process.exitCode = 1;
  }
}

main();
