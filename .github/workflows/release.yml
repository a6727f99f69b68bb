# A tag makes a release: see "Make a release" in docs/CONTRIBUTING.md.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

env:
  RUSTUP_TOOLCHAIN: 1.100.1
  # The commit of 0.7.0, which has no published binary. The upgrade test builds it until a release has one.
  UNPUBLISHED_RELEASE: d8379a1435bd455f8a222cf06ed62e5bbcbb46a8

jobs:
  prepare:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    outputs:
      previous: ${{ steps.previous.outputs.tag }}
    steps:
      - uses: actions/checkout@v7
      - run: dev/scripts/release-notes.sh "$GITHUB_REF_NAME"
      - name: Find the latest published release
        id: previous
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          tag=$(gh release list --json tagName,isLatest --jq '.[] | select(.isLatest) | .tagName')
          echo "tag=$tag" >>"$GITHUB_OUTPUT"
          [ -z "$tag" ] || gh release download "$tag" --pattern '*_amd64.deb' --output previous.deb
      - if: steps.previous.outputs.tag != ''
        uses: actions/upload-artifact@v7
        with:
          name: previous
          path: previous.deb
          if-no-files-found: error

  # For a tag, this includes the five long suites.
  tests:
    needs: prepare
    uses: ./.github/workflows/ci.yml

  # The smoke tests, the oldest CPU and the upgrade, with the packaged binary.
  packaged:
    needs: [prepare, packages]
    runs-on: ubuntu-24.04
    container: rust:1.100.1-bookworm
    timeout-minutes: 180
    env:
      CARGO_TARGET_DIR: /var/cache/holdfast
    steps:
      - run: rustup component add clippy rustfmt
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/checkout@v7
        with:
          path: current
      - uses: actions/download-artifact@v8
        with:
          name: release-packages
      - run: dpkg-deb --extract holdfast_*.deb /packaged
      - if: needs.prepare.outputs.previous != ''
        uses: actions/download-artifact@v8
        with:
          name: previous
      - if: needs.prepare.outputs.previous != ''
        run: dpkg-deb --extract previous.deb /released
      - if: needs.prepare.outputs.previous == ''
        uses: actions/checkout@v7
        with:
          ref: ${{ env.UNPUBLISHED_RELEASE }}
          path: previous
      - if: needs.prepare.outputs.previous == ''
        working-directory: previous
        env:
          # That commit treats warnings as errors in CI, so it needs the compiler of its time.
          RUSTUP_TOOLCHAIN: 1.95.0
        run: |
          rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
          eval "$(make env)"
          cargo build --locked -p holdfast
          install -D "$CARGO_TARGET_DIR/debug/holdfast" /released/usr/bin/holdfast
      - run: make tools-payments test-package OF=/packaged/usr/bin/holdfast RELEASED=/released/usr/bin/holdfast
        working-directory: current

  packages:
    needs: prepare
    runs-on: ubuntu-24.04
    # The binary needs the C library that it was linked against or a newer one, so it is built on Debian 12.
    container: rust:1.100.1-bookworm
    # The program is built twice, with its training in between. With the simulator, that takes over two CPU hours.
    timeout-minutes: 240
    steps:
      - run: rustup component add llvm-tools
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/checkout@v7
      - run: make package
      - run: tar -C target -czf "target/packages/holdfast-${GITHUB_REF_NAME#v}-manual.tar.gz" manual
      - uses: actions/upload-artifact@v7
        with:
          name: release-packages
          path: target/packages/holdfast*
          if-no-files-found: error

  image:
    needs: packages
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          name: release-packages
      - name: Build the image from the packaged binary
        run: |
          dpkg-deb --extract holdfast_*.deb package
          mkdir -p image/{data,keys,mail,backups,authority,certs}
          strip -o image/holdfast package/usr/bin/holdfast
          docker build --file deploy/Dockerfile --build-context build=image --tag "holdfast:${GITHUB_REF_NAME#v}" .
      - name: Start the image, and wait until it is ready
        run: |
          docker run --detach --publish 127.0.0.1:3000:3000 "holdfast:${GITHUB_REF_NAME#v}"
          curl --fail --silent --show-error --retry 30 --retry-delay 1 --retry-all-errors http://127.0.0.1:3000/readyz
      - run: docker save "holdfast:${GITHUB_REF_NAME#v}" | gzip >"holdfast-${GITHUB_REF_NAME#v}-image.tar.gz"
      - uses: actions/upload-artifact@v7
        with:
          name: release-image
          path: holdfast-*-image.tar.gz
          if-no-files-found: error

  publish:
    needs: [tests, packaged, packages, image]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          pattern: release-*
          merge-multiple: true
          path: files
      - run: sha256sum holdfast* >SHA256SUMS
        working-directory: files
      - run: dev/scripts/release-notes.sh "$GITHUB_REF_NAME" >notes.md
      - run: gh release create "$GITHUB_REF_NAME" files/* --verify-tag --title "Holdfast ${GITHUB_REF_NAME#v}" --notes-file notes.md
        env:
          GH_TOKEN: ${{ github.token }}
