# A tag such as v1.5 publishes the archives and the image. This workflow passes actionlint, but has never run.
name: Release
on:
  push:
    tags: ["v[0-9]*"]
permissions:
  contents: read
jobs:
  archive:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    container: debian:12 # a newer system would make the archive need a newer glibc
    steps:
      - uses: actions/checkout@v7
      - run: scripts/install_packages.sh make ca-certificates
      - uses: mamba-org/setup-micromamba@v3
        with: { micromamba-binary-path: /usr/local/bin/micromamba, init-shell: none }
      - run: . .ci/tools.sh && provide_gcc && make deps && make dist
        shell: bash
      - name: Try the archive, whose version must be that of the tag
        run: |
          tar -xzf "build/dist/ringside-${GITHUB_REF_NAME#v}-linux-$(uname -m).tar.gz" -C /opt --strip-components=1
          /opt/bin/ringside sim --seeds 1..100
      - name: Add the sources of the libraries under the LGPL
        if: runner.arch == 'X64'
        run: |
          sed -i 's/^Types: deb$/& deb-src/' /etc/apt/sources.list.d/debian.sources
          mkdir lgpl-sources
          (cd lgpl-sources && apt-get update && apt-get source --download-only libmnl libseccomp)
          tar -cf build/dist/lgpl-sources.tar lgpl-sources
      - uses: actions/upload-artifact@v7
        with: { name: "${{ matrix.runner }}", path: build/dist }

  image:
    needs: archive
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    permissions: { contents: read, packages: write }
    steps:
      - uses: actions/checkout@v7
      - env: { GH_TOKEN: "${{ github.token }}" }
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}-$(uname -m)
          docker build -f Containerfile -t "$image" .
          docker run --rm --init "$image" ringside sim --course tests/course --race --seeds 1..2
          docker login ghcr.io -u "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker push "$image"

  publish:
    needs: image
    runs-on: ubuntu-24.04
    permissions: { contents: write, packages: write }
    env: { GH_TOKEN: "${{ github.token }}" }
    steps:
      - uses: actions/download-artifact@v8
        with: { merge-multiple: true }
      - name: Give both images one name
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}
          docker login ghcr.io -u "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker buildx imagetools create -t "$image" -t "${image%:*}:latest" "$image-x86_64" "$image-aarch64"
      - run: |
          sha256sum ./*.tar* >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" ./* --repo "$GITHUB_REPOSITORY" --verify-tag --notes "See CHANGELOG.md."
