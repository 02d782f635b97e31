# Three nodes of Hamster on one machine, behind HAProxy. The manual: docs/guides/containers.md.
#
# Put root's key pair and the join secret into the file .env beside this one, then run
# `docker compose up -d --wait`. S3 is at http://127.0.0.1:9000, and for other services of this
# file at http://proxy:9000. The console is at http://127.0.0.1:9001.

name: hamster-cluster

x-proxy-address: &proxy-address 10.213.87.2

x-service: &service
  # Podman 5.4 starts only containers with this policy after a reboot.
  restart: always
  # Requests under way may finish for up to 30 s.
  stop_grace_period: 60s
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging:
    driver: json-file
    options: {max-size: 20m, max-file: "5"}

x-node: &node
  <<: *service
  image: ${HAMSTER_IMAGE:-hamster:1.0.0-rc.3}
  # No public registry has Hamster's image: what has this name there is not ours.
  pull_policy: never
  environment:
    HAMSTER_ACCESS_KEY_ID: ${HAMSTER_ACCESS_KEY_ID:?choose the access key of root, and put it into .env}
    HAMSTER_SECRET_ACCESS_KEY: ${HAMSTER_SECRET_ACCESS_KEY:?put the output of `openssl rand -hex 20` into .env}
    HAMSTER_JOIN_SECRET: ${HAMSTER_JOIN_SECRET:?put the output of `openssl rand -hex 20` into .env}
    HAMSTER_PEERS: n1,n2,n3
    # One machine has all three. Else each would take its own name for that of the machine.
    HAMSTER_HOST: compose
    HAMSTER_BUCKETS: ${HAMSTER_BUCKETS:-}
    HAMSTER_PUBLIC_URL: ${HAMSTER_PUBLIC_URL:-http://127.0.0.1:9000}
    HAMSTER_CONSOLE: ":9001"
    # The console answers only this address, and policies see the client that it names.
    HAMSTER_TRUSTED_PROXY: *proxy-address
    # For websites, as http://BUCKET.localhost:9002: this line, the port below, and the end of haproxy.cfg.
    # HAMSTER_WEBSITE: ":9002"
  healthcheck:
    test: [CMD, /usr/bin/hamster, health]
    interval: 5s
    timeout: 10s
    retries: 3
    start_period: 5m

services:
  n1:
    <<: *node
    hostname: n1
    volumes: ["n1:/data"]
  n2:
    <<: *node
    hostname: n2
    volumes: ["n2:/data"]
  n3:
    <<: *node
    hostname: n3
    volumes: ["n3:/data"]

  proxy:
    <<: *service
    image: haproxy:3.2
    depends_on: [n1, n2, n3]
    # Keep them on 127.0.0.1: there is no TLS, and keys cross port 9001 in clear.
    ports:
      - 127.0.0.1:9000:9000
      - 127.0.0.1:9001:9001
      # - 127.0.0.1:9002:9002
    volumes:
      - ./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro,z
    networks:
      default:
        ipv4_address: *proxy-address

networks:
  default:
    ipam:
      config:
        # If your network uses these addresses, choose others: here and at the top.
        - subnet: 10.213.87.0/24
          gateway: 10.213.87.1
          ip_range: 10.213.87.128/25

volumes:
  n1:
  n2:
  n3:
