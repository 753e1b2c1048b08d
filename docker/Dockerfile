# The image of one node. In a checkout:
#   ./mycelium package
#   docker build --file docker/Dockerfile --tag mycelium:0.5.0 .

# Any image with bash, coreutils, findutils, curl and a C library at least as new as that of the
# JDK which made the archives. On Debian and Ubuntu, curl and bubblewrap are installed if
# curl is missing.
ARG BASE=debian:bookworm-slim
FROM ${BASE}
ARG VERSION=0.5.0
# Further Debian packages, separated by spaces.
ARG PACKAGES=""

LABEL org.opencontainers.image.title="Mycelium" org.opencontainers.image.version="${VERSION}"

ADD build/mycelium-${VERSION}.tar.gz build/cassandra-driver-${VERSION}.tar.gz build/postgresql-driver-${VERSION}.tar.gz build/components-${VERSION}.tar.gz /opt/
COPY docker/mycelium-node docker/mycelium-share /usr/local/bin/

# A new volume takes over the owner of its mount point.
RUN set -e; \
    if ! command -v curl >/dev/null || [ -n "$PACKAGES" ]; then \
      apt-get update; \
      apt-get install -y --no-install-recommends bubblewrap ca-certificates curl $PACKAGES; \
      rm -rf /var/lib/apt/lists/*; \
    fi; \
    chmod 755 /usr/local/bin/mycelium-*; \
    ln -s "/opt/mycelium-${VERSION}/bin/mycelium" /usr/local/bin/mycelium; \
    echo 'mycelium:x:7480:7480::/var/lib/mycelium:/bin/false' >>/etc/passwd; \
    echo 'mycelium:x:7480:' >>/etc/group; \
    install -d -o 7480 -g 7480 -m 700 /var/lib/mycelium /var/lib/mycelium-shared /var/lib/mycelium-workers

# Making the start-up cache takes five more JVMs, which a memory limit does not allow for.
# A container's defaults forbid the sandbox, so the node takes no programs. With
# MYCELIUM_PROGRAMS_SANDBOX=auto it runs them unconfined, and they can read its keys.
ENV MYCELIUM_PROGRAMS_SANDBOX=required \
    MYCELIUM_DATA=/var/lib/mycelium/fleet \
    MYCELIUM_SHARED=/var/lib/mycelium-shared \
    MYCELIUM_HEAP=50% \
    MYCELIUM_STARTUP_CACHE=off

USER 7480:7480
WORKDIR /var/lib/mycelium
VOLUME /var/lib/mycelium
# API, cluster, data plane.
EXPOSE 7480 7481 7482
CMD ["mycelium-node"]
