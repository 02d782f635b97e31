#!/usr/bin/env bash
# The entry point of the image for development. Set-ups for MinIO call it by this name.
case ${1:-} in
    */* | bash | curl | hamster | mc | minio | sh | su | wget) exec "$@" ;;
    *) exec minio "$@" ;;
esac
