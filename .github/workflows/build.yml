# Tests each change, and drafts a signed release for a tag. See docs/internals/releasing.md.
# This file is checked with actionlint. It has not been run on GitHub.
name: build

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    container:
      image: debian:12
      options: --init --privileged # the tests mount small disks, and make namespaces
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: git config --system --add safe.directory "$PWD"
      - name: Compare the tag with the version
        if: github.ref_type == 'tag'
        run: diff <(echo "$GITHUB_REF_NAME") <(echo "v$(packaging/version)")
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs
          path: build/logs

  release:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: debian:12
      options: --init
    environment: release
    concurrency: release
    permissions:
      contents: write
    env:
      GH_REPO: ${{ github.repository }}
      IS_CANDIDATE: ${{ contains(github.ref_name, '-') }}
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates gh git gpg gpg-agent make
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: git config --system --add safe.directory "$PWD"
      # apt offers the highest version, so the index of a final release must never have had a candidate.
      - name: Fetch the index of the last release of the same kind, so that older versions stay in it
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          last=$(gh api "repos/$GH_REPO/releases?per_page=100" --jq '
            map(select(.published_at and any(.assets[]; .name == "apt.tar")))
            | map(select((.tag_name | contains("-")) == (env.IS_CANDIDATE == "true")))
            | max_by(.published_at) | .tag_name // empty')
          if [ -n "$last" ]; then
            gh release download "$last" --pattern apt.tar --dir "$RUNNER_TEMP"
            mkdir dist
            tar -C dist -xf "$RUNNER_TEMP/apt.tar" apt/dists
          fi
      - name: Import the key
        env:
          SECRET_KEY: ${{ secrets.SIGNING_SECRET_KEY }}
        run: gpg --batch --import <<< "$SECRET_KEY"
      - run: make release
        env:
          SIGNING_KEY: ${{ vars.SIGNING_KEY }}
      - name: Draft the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          tar -C dist -cf dist/apt.tar --remove-files apt
          gh release create "$GITHUB_REF_NAME" dist/* --draft --prerelease="$IS_CANDIDATE" --title "Hamster $(packaging/version)" \
            --notes "[What changes]($GITHUB_SERVER_URL/$GH_REPO/blob/$GITHUB_REF_NAME/CHANGELOG.md)"
