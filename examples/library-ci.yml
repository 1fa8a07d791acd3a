# A GitHub workflow that tests your library with Ringside (docs/install.md). Copy it to .github/workflows/, and set the
# repository variable RINGSIDE to Ringside's repository, as OWNER/NAME.
name: Ringside
on: [push, pull_request]
jobs:
  seeds:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - uses: actions/checkout@v4
        with: { repository: "${{ vars.RINGSIDE }}", path: ringside }
      - run: sudo apt-get update && sudo apt-get build-dep -y ./ringside && sudo make -C ringside install
      # Build your adapter here (docs/testing-a-library.md).
      - run: ringside sim --node ./adapter --seeds 1..1000 --for 600s --strict --junit /tmp/ringside-results.xml
      - if: failure()
        uses: actions/upload-artifact@v4
        with: { name: failures, path: "/tmp/ringside-*.*" }
