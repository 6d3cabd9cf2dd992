name: setup
description: Installs Go and Node.js, and restores what an earlier job compiled and generated.
inputs:
  part:
    description: The name of the job's cache. Each part compiles other packages, or with other flags.
    required: true
runs:
  using: composite
  steps:
    - uses: actions/setup-go@v5
      with:
        go-version-file: go.mod
        cache: false
    - uses: actions/setup-node@v4
      with:
        node-version-file: .ci/package.json
    # A cache is saved only under a new key. One for each commit would soon exceed GitHub's limit.
    - id: date
      shell: bash
      run: echo "week=$(date +%G-%V)" >>"$GITHUB_OUTPUT"
    - uses: actions/cache@v4
      with:
        path: |
          ~/.cache/go-build
          ~/go/pkg/mod
          .cache/media
        key: ${{ inputs.part }}-${{ runner.os }}-${{ hashFiles('go.mod', 'go.sum') }}-${{ steps.date.outputs.week }}
        restore-keys: ${{ inputs.part }}-${{ runner.os }}-
