# All nodes of a mesh use this image. To replace the base images: --build-arg BUILDER=… --build-arg RUNTIME=…
ARG BUILDER=golang:1.27-trixie
ARG RUNTIME=debian:trixie-slim

FROM ${BUILDER} AS build
WORKDIR /src
# Build with the Go release that go.mod names, even if the image has an older one.
ENV GOTOOLCHAIN=auto CGO_ENABLED=0
COPY go.mod go.sum ./
RUN go mod download
COPY . .
# VERSION defaults to the output of git describe, if the source includes its git history.
ARG VERSION=
RUN go build -trimpath -buildvcs=false -ldflags "-s -w -X main.version=${VERSION:-$(git describe --tags --always || echo dev)}" -o /malla .

# Half of what Debian installs with FFmpeg is only needed with a display. Copy just the libraries that it links to.
FROM ${RUNTIME} AS ffmpeg
RUN apt-get update && apt-get install -y --no-install-recommends ffmpeg ca-certificates
RUN mkdir /linked \
    && ldd /usr/bin/ffmpeg /usr/bin/ffprobe | awk '$2 == "=>" { sub("^/lib/", "/usr/lib/", $3); print $3 }' | sort -u \
    | xargs cp -L --parents -t /linked /usr/bin/ffmpeg /usr/bin/ffprobe /etc/ssl/certs/ca-certificates.crt

FROM ${RUNTIME}
# VA-API drivers, which FFmpeg loads at run time. The default is Intel's, on amd64: the free ones cannot encode HEVC before 2019.
# AMD's is much larger: --build-arg GPU_DRIVERS=mesa-va-drivers
ARG GPU_DRIVERS=
RUN drivers="${GPU_DRIVERS}"; \
    if [ -z "$drivers" ] && [ "$(dpkg --print-architecture)" = amd64 ]; then drivers="intel-media-va-driver-non-free i965-va-driver-shaders"; fi; \
    find /etc/apt -name '*.list' -o -name '*.sources' | xargs sed -i 's/ main$/ main non-free/'; \
    apt-get update && apt-get install -y --no-install-recommends $drivers && rm -rf /var/lib/apt/lists/*
# With --gpus, NVIDIA's container toolkit mounts the host's driver. It includes NVENC only on request.
ENV NVIDIA_DRIVER_CAPABILITIES=compute,video,utility
COPY --from=ffmpeg /linked /
# The user id is fixed, so that the next version of the image can read the same volume.
RUN useradd --uid 10001 --no-create-home --home-dir /data --shell /usr/sbin/nologin malla \
    && install -d -o malla -g malla -m 0700 /data
COPY --from=build /malla /usr/local/bin/malla
COPY examples/deploy/start /usr/local/bin/start-malla
# If the platform mounts the disk for root only, use --build-arg RUN_AS=0. The container then starts as root, makes malla the
# owner of the data directory, and continues as malla.
ARG RUN_AS=10001
USER ${RUN_AS}
ENV MALLA_DATA=/data
# 8000: API and web page. 7946: gossip. 7947: Raft and file data between nodes.
EXPOSE 8000 7946/tcp 7946/udp 7947
HEALTHCHECK --interval=10s --timeout=5s --start-period=20s --retries=3 CMD ["malla", "health"]
ENTRYPOINT ["start-malla"]
CMD ["serve"]
