# One server whose ports only this machine reaches: `docker compose up`.
services:
  nokv:
    build: .
    image: nokv:@VERSION@
    # Without TLS and users, which --insecure permits: keep the ports on loopback, or see docs/guides/secure.md of the project.
    command: server --data /var/lib/nokv --listen 0.0.0.0 --insecure
    # Taken from the file .env, if it sets it.
    environment: [NOKV_NEW_MOUNTS_INLINE_BYTES]
    ports:
      - "127.0.0.1:8765:8765"
      - "127.0.0.1:8432:8432"
      - "127.0.0.1:8090:8090"
      - "127.0.0.1:9101:9101"
    volumes:
      - nokv:/var/lib/nokv
    restart: unless-stopped
    stop_grace_period: 60s
volumes:
  nokv:
