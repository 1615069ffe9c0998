# One server whose ports only this machine reaches: `docker compose up`. The login is in docs/guides/install.md of the project.
services:
  nokv:
    build: .
    image: nokv:@VERSION@
    command: server --config /etc/nokv/nokv.json --data /var/lib/nokv
    depends_on: {setup: {condition: service_completed_successfully}}
    # Taken from the file .env, if it sets it.
    environment: [NOKV_NEW_MOUNTS_INLINE_BYTES]
    ports:
      - "127.0.0.1:8765:8765"
      - "127.0.0.1:8432:8432"
      - "127.0.0.1:8090:8090"
      - "127.0.0.1:9101:9101"
    volumes:
      - nokv:/var/lib/nokv
      - config:/etc/nokv:ro
    restart: unless-stopped
    stop_grace_period: 60s
  # Creates or renews the certificates, and creates the password of the user admin. The server cannot identify the accounts behind a published port.
  setup:
    image: nokv:@VERSION@
    pull_policy: never
    entrypoint: [sh, -ec]
    command:
      - |
        [ -e /etc/nokv/nokv.json ] || echo '{"data": "/var/lib/nokv"}' >/etc/nokv/nokv.json
        nokv secure --config /etc/nokv/nokv.json --host localhost,127.0.0.1,nokv
    volumes: ["config:/etc/nokv"]
volumes:
  config:
  nokv:
