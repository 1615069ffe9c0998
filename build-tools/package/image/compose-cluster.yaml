# Three nodes whose ports only this machine reaches: `docker compose -f compose-cluster.yaml up`.
# Log in as for one server: see docs/guides/install.md of the project.
name: nokv-cluster
x-node: &node
  image: nokv:@VERSION@
  pull_policy: never
  restart: unless-stopped
  stop_grace_period: 60s
  # Taken from the file .env, if it sets it.
  environment: [NOKV_NEW_MOUNTS_INLINE_BYTES]
# The other nodes do not wait until node1 is healthy: after a restart it needs one of them for a majority.
services:
  node1:
    <<: *node
    build: .
    # Only the first start founds a cluster; after a lost volume, node1 would otherwise serve a second, empty one. `down --volumes` starts anew.
    entrypoint:
      - sh
      - -ec
      - |
        if [ "$$1" = server ]; then
          if [ -e /var/tmp/founded ]; then set -- "$$@" --join node2:7300,node3:7300; else touch /var/tmp/founded; fi
        fi
        exec nokv "$$@"
      - nokv
    command: server --config /etc/nokv/nokv.json --data /var/lib/nokv --memory 1G --cluster-address node1:7300
    ports: ["127.0.0.1:8765:8765", "127.0.0.1:8432:8432", "127.0.0.1:8090:8090", "127.0.0.1:9101:9101"]
    volumes: ["node1:/var/lib/nokv", "config:/etc/nokv:ro", "founded:/var/tmp"]
    depends_on: {setup: {condition: service_completed_successfully}}
  node2:
    <<: *node
    command: server --config /etc/nokv/nokv.json --data /var/lib/nokv --memory 1G --cluster-address node2:7300 --join node1:7300
    ports: ["127.0.0.1:8766:8765", "127.0.0.1:8433:8432", "127.0.0.1:8091:8090", "127.0.0.1:9102:9101"]
    volumes: ["node2:/var/lib/nokv", "config:/etc/nokv:ro"]
    depends_on: [node1]
  node3:
    <<: *node
    command: server --config /etc/nokv/nokv.json --data /var/lib/nokv --memory 1G --cluster-address node3:7300 --join node1:7300
    ports: ["127.0.0.1:8767:8765", "127.0.0.1:8434:8432", "127.0.0.1:8092:8090", "127.0.0.1:9103:9101"]
    volumes: ["node3:/var/lib/nokv", "config:/etc/nokv:ro"]
    depends_on: [node1]
  # Creates or renews the certificates, and creates the password of the user admin. The server cannot identify the accounts behind a published port.
  setup:
    image: nokv:@VERSION@
    pull_policy: never
    entrypoint: [sh, -ec]
    command:
      - |
        [ -e /etc/nokv/nokv.json ] || echo '{"data": "/var/lib/nokv"}' >/etc/nokv/nokv.json
        nokv secure --config /etc/nokv/nokv.json --host localhost,127.0.0.1,node1,node2,node3
    volumes: ["config:/etc/nokv"]
volumes:
  config:
  founded:
  node1:
  node2:
  node3:
