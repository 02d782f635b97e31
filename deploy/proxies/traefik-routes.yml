# This is /etc/traefik/traefik-routes.yml, for traefik.yml. Change the addresses, the names and the
# certificate. Traefik itself passes Host on, and replaces the client's X-Forwarded-For and
# X-Forwarded-Proto. Do not add the middlewares `compress` or `buffering`.
tls:
  certificates:
    - certFile: /etc/ssl/hamster/cert.pem
      keyFile: /etc/ssl/hamster/key.pem

http:
  routers:
    hamster-s3:
      rule: Host(`s3.example.com`) || HostRegexp(`^.+[.]s3.example.com$`)
      service: hamster-s3
      middlewares: [next-node]
      tls: {}
    # To a client that names no encoding, Traefik would send an object stored with gzip unpacked.
    hamster-s3-as-stored:
      rule: >-
        (Host(`s3.example.com`) || HostRegexp(`^.+[.]s3.example.com$`))
        && !HeaderRegexp(`Accept-Encoding`, `.`)
      service: hamster-s3
      middlewares: [as-stored, next-node]
      tls: {}
    hamster-console:
      rule: Host(`console.example.com`)
      service: hamster-console
      middlewares: [next-node]
      tls: {}

  middlewares:
    as-stored:
      headers:
        customRequestHeaders: {Accept-Encoding: identity}
    # Another node gets a request only if the first one has seen nothing of it. Add no `status`
    # here: a write could happen twice.
    next-node:
      retry:
        attempts: 3

  services:
    hamster-s3:
      loadBalancer:
        serversTransport: hamster
        healthCheck: {path: /-/ready, interval: 1s, timeout: 3s}
        servers:
          - url: http://10.0.0.1:9000
          - url: http://10.0.0.2:9000
          - url: http://10.0.0.3:9000
    hamster-console:
      loadBalancer:
        serversTransport: hamster
        healthCheck: {path: /-/ready, interval: 1s, timeout: 3s}
        servers:
          - url: http://10.0.0.1:9001
          - url: http://10.0.0.2:9001
          - url: http://10.0.0.3:9001

  serversTransports:
    hamster:
      forwardingTimeouts:
        dialTimeout: 3s
        # A node closes an idle connection after 30 s.
        idleConnTimeout: 20s
