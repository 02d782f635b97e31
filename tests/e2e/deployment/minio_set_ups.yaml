# Ways in which projects start MinIO. Nothing here knows of Hamster: test_development_image.py runs
# each with Compose on Podman: with MinIO, and with the image for development.
#   x-pair   the key pair of root, if it is not minioadmin, minioadmin
#   x-init   what a second container does with MinIO's mc, once the health check has passed
#   x-inside the same, with the programs of the image itself
#   x-exit   its exit code after SIGTERM, if that is not 0
#   x-then   what the application needs, also after a restart
x-live: &live
  test: [CMD, curl, -f, "http://localhost:9000/minio/health/live"]
x-ready: &ready
  test: [CMD, mc, ready, local]
x-usual: &usual
  command: server /data --console-address ":9001"
  volumes: ["data:/data"]
  healthcheck: *ready
  x-init: mc mb store/app
  x-then: echo kept | mc pipe store/app/note; mc cat store/app/note | grep kept

services:
  well-known-password:
    <<: *usual
    environment: {MINIO_ROOT_USER: admin, MINIO_ROOT_PASSWORD: password}
    x-pair: admin password

  check-with-curl:
    <<: *usual
    healthcheck: *live

  check-with-bash:
    <<: *usual
    healthcheck:
      test: [CMD-SHELL, "timeout 5s bash -c ':> /dev/tcp/127.0.0.1/9000' && : > /dev/tcp/localhost/9000"]

  check-with-an-alias:
    <<: *usual
    healthcheck:
      test: [CMD-SHELL, "mc alias set own http://localhost:9000 minioadmin minioadmin && mc ready own"]

  older-names-of-the-keys:
    <<: *usual
    environment: {MINIO_ACCESS_KEY: vectors, MINIO_SECRET_KEY: minio123}
    x-pair: vectors minio123

  volume-of-root-elsewhere:
    <<: *usual
    command: minio server /objects/minio
    volumes: ["data:/objects/minio"]

  folder-of-the-developer:
    <<: *usual
    volumes: ["./data:/data"]

  flags-first:
    <<: *usual
    entrypoint: /usr/bin/docker-entrypoint.sh minio
    command: --quiet server data

  several-directories:
    <<: *usual
    command: server /data/disk{1...4}
    environment: {MINIO_CI_CD: "1"}

  folders-as-buckets:
    <<: *usual
    entrypoint: sh
    command: -euc 'mkdir -p /data/app /data/rules && /usr/bin/minio server --address ":9000" /data'
    healthcheck: *live
    x-init: mc stat store/rules

  folder-from-a-late-hook:
    <<: *usual
    x-inside: mkdir -p /data/app
    x-init: until mc stat store/app; do sleep 0.2; done

  mc-of-the-image:
    <<: *usual
    x-inside: |
      until mc alias set local http://localhost:9000 minioadmin minioadmin; do sleep 1; done
      mkdir -p /tmp/icons; echo kept > /tmp/icons/logo.png
      mc mb --ignore-existing local/app
      mc cp --recursive /tmp/icons/ local/app/icons/
      mc anonymous set download local/app/icons
      mc version enable local/app
      mc admin user add local writer password
      mc admin policy attach local readwrite --user writer
    x-init: ""
    x-then: |
      curl -f http://minio:9000/app/icons/logo.png | grep kept
      echo kept | MC_HOST_as=http://writer:password@minio:9000 mc pipe as/app/note

  check-with-wget:
    <<: *usual
    healthcheck:
      test: [CMD, wget, --spider, -q, "http://localhost:9000/minio/health/live"]

  user-made-at-the-start:
    <<: *usual
    entrypoint: sh
    command: >-
      -c "useradd -G root -u 1234 me; mkdir -p /data/app && chown -R me /data && exec su - me -s /bin/sh -c
      'MINIO_ROOT_USER=admin MINIO_ROOT_PASSWORD=password MINIO_UPDATE=off exec /opt/bin/minio server --address :9000 --quiet /data'"
    healthcheck: *live
    x-pair: admin password
    x-init: mc stat store/app
    x-exit: 143  # su reports the signal that it has passed on

  flags-of-older-releases:
    <<: *usual
    command: --no-compat -C /tmp/config server /data

  public-folder:
    <<: *usual
    x-init: mc mb store/app; mc anonymous set download store/app/public
    x-then: |
      for key in public/logo private/bill; do echo kept | mc pipe store/app/$key; done
      curl -f http://minio:9000/app/public/logo | grep kept
      curl http://minio:9000/app/private/bill | grep AccessDenied
      curl -i -X OPTIONS -H 'Origin: http://app.test' -H 'Access-Control-Request-Method: PUT' \
        http://minio:9000/app/upload | grep -i access-control-allow-origin

  domain:
    <<: *usual
    environment: {MINIO_DOMAIN: minio}
    x-then: |
      curl -f --aws-sigv4 aws:amz:us-east-1:s3 -u minioadmin:minioadmin -X PUT -d kept \
        -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' -H 'content-type: text/plain' http://app.minio:9000/table/part
      mc cat store/app/table/part | grep kept

  webhook-by-variables:
    <<: *usual
    environment:
      MINIO_NOTIFY_WEBHOOK_ENABLE_APP: "on"
      MINIO_NOTIFY_WEBHOOK_ENDPOINT_APP: ${RECEIVER}
      MINIO_NOTIFY_WEBHOOK_AUTH_TOKEN_APP: Bearer of-the-app
    x-init: mc mb store/app; mc event add store/app arn:minio:sqs::APP:webhook

  webhook-by-mc:
    <<: *usual
    x-init: |
      mc admin config set store notify_webhook:app-hook endpoint=${RECEIVER} auth_token='Bearer of-the-app'
      mc admin service restart store --wait --json
      mc ready store
      mc mb store/app
      mc event add store/app arn:minio:sqs::app-hook:webhook --event put

  users-by-mc:
    <<: *usual
    x-init: |
      mc mb store/app
      mc admin user add store writer password
      mc admin user add store idle password
      mc admin user list store
      mc admin policy attach store readwrite --user writer
      mc admin user info store writer
    x-then: |
      echo kept | MC_HOST_as=http://writer:password@minio:9000 mc pipe as/app/note
      MC_HOST_as=http://idle:password@minio:9000 mc mb as/own 2>&1 | grep -i "denied\|not authorized"

  keys-without-a-role:
    <<: *usual
    x-then: |
      python - <<'END'
      import json, boto3, botocore.config, pytest
      def client(name, key, secret, token=None):
          return boto3.Session(key, secret, token, "us-east-1").client(
              name, endpoint_url="http://minio:9000", config=botocore.config.Config(parameter_validation=False))
      allow = {"Effect": "Allow", "Action": "s3:PutObject", "Resource": "arn:aws:s3:::app/table/*"}
      keys = client("sts", "minioadmin", "minioadmin").assume_role(
          RoleSessionName="catalog", Policy=json.dumps({"Version": "2012-10-17", "Statement": [allow]}))["Credentials"]
      s3 = client("s3", keys["AccessKeyId"], keys["SecretAccessKey"], keys["SessionToken"])
      s3.put_object(Bucket="app", Key="table/part")
      with pytest.raises(Exception, match="AccessDenied"):
          s3.put_object(Bucket="app", Key="other/part")
      END

  no-keys-and-a-line-in-the-log:
    <<: *usual
    command: server /data
    environment: {MINIO_CONSOLE_ADDRESS: ":9001"}
    healthcheck: {x-log: "API:"}
