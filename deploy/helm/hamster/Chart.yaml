apiVersion: v2
name: hamster
description: A self-hosted, S3-compatible object store
type: application
# Both are the release of Hamster.
version: 0.19.0
appVersion: 0.19.0
kubeVersion: ">=1.28.0-0"
keywords: [s3, object-storage]
