# docker build -t trimast .
# podman build -t trimast --format docker .      (podman's own format has no health check)
#
# BASE needs Node.js, npm, sh and flock. docs/setup/image.md describes the image.
ARG BASE=docker.io/library/node:26-slim

FROM ${BASE} AS build
WORKDIR /source
COPY package.json package-lock.json ./
RUN npm ci --ignore-scripts --no-audit --no-fund
COPY . .
RUN node scripts/build.ts \
 && node scripts/stage-image.ts /staged \
 && cd /staged/opt/trimast \
 && npm ci --omit=dev --ignore-scripts --no-audit --no-fund \
 && chmod -R a+rX /staged

FROM ${BASE}
COPY --from=build /staged/ /
# A read-only root cannot keep V8's compiled code, so a short run stores it now. The directories are those of etcd's images and
# manual. They are open to every UID, and a new volume inherits that.
RUN trimast run --no-recording -- true \
 && mkdir -p /var/lib/etcd /var/etcd /etcd-data \
 && chmod 777 /var/lib/etcd /var/etcd /etcd-data
ENV HOME=/var/lib/etcd XDG_CACHE_HOME=/tmp TRIMAST_HEALTH_SOCKET=1
USER 1000:1000
WORKDIR /var/lib/etcd
VOLUME /var/lib/etcd
EXPOSE 2379 2380 6443
HEALTHCHECK --interval=5s --timeout=15s --start-period=30s CMD ["trimast", "health"]
# As in etcd's images, the command is a whole command line, and runs as PID 1.
ENTRYPOINT []
CMD ["etcd"]
