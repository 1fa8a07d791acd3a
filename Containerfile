# Ringside in a container, for macOS, Windows and Kubernetes (docs/install.md). Debian 14, "forky", has GCC 16.
FROM docker.io/library/debian:forky-slim AS build
WORKDIR /source
COPY . .
# Files from Windows are all executable, and debhelper would run this one.
RUN chmod -x debian/links
RUN apt-get update && apt-get build-dep -y --no-install-recommends ./ && make deb

FROM docker.io/library/debian:forky-slim
COPY --from=build /source/build/deb/ringside_*.deb /tmp/
# Go needs the C compiler for --race.
RUN apt-get update \
    && apt-get install -y --no-install-recommends /tmp/ringside_*.deb bubblewrap golang-go delve gcc libc6-dev \
    && rm -rf /tmp/*.deb /var/lib/apt/lists/* && useradd --create-home --uid 1000 ringside
# docs/course.md begins with this solution.
COPY --from=build --chown=1000:1000 /source/tests/course /home/ringside/tests/course
# Kubernetes can tell only from a number that the user is not root.
USER 1000
WORKDIR /home/ringside
ENV LANG=C.UTF-8 TERM=xterm-256color
CMD ["ringside"]
