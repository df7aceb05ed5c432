# syntax=docker/dockerfile:1
# The image by a container engine: the same files as `./run image` makes, laid out by the same code. For both architectures:
#
#   docker buildx build --platform linux/amd64,linux/arm64 --tag "$REGISTRY/metallb-ts:0.11.0" --push .
#
# The first stage runs on the machine's own architecture and compiles for the other: nothing is emulated.

FROM --platform=$BUILDPLATFORM debian:bookworm-slim AS build
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates npm && rm -rf /var/lib/apt/lists/*
WORKDIR /src
COPY . .
ARG TARGETARCH
# run provides the pinned Bun and the locked packages.
RUN ./run image --complete --platform "linux/${TARGETARCH}" --root /root-filesystem

FROM scratch
COPY --from=build /root-filesystem /
# k8s/image/mod.ts explains these.
ENV BUN_CONFIG_MAX_HTTP_REQUESTS=8192 BUN_JSC_forceRAMSize=140000000 BUN_JSC_smallHeapGrowthFactor=1.25 BUN_JSC_mediumHeapGrowthFactor=1.25 BUN_JSC_minEdenToOldGenerationRatio=0.16 BUN_JSC_numberOfGCMarkers=1 BUN_JSC_useFTLJIT=0 BUN_GC_TIMER_INTERVAL=15000 BUN_IDLE_GC_SECONDS=10,600 BUN_JSC_useWarmUpMarkedBlocks=0 BUN_JSC_decommitUnusedMarkedBlockPagesAfterEdenCollections=1 MIMALLOC_PURGE_HOLES_MIN_INTERVAL=5000
# The controller's; the manifests run the speaker as root with two capabilities.
USER 65534:65534
WORKDIR /
ENTRYPOINT ["/usr/bin/metallb"]
LABEL org.opencontainers.image.title="metallb-ts" \
      org.opencontainers.image.version="0.11.0" \
      org.opencontainers.image.licenses="Apache-2.0"
