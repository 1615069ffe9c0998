# The server as an image, from the archive beside this file, which `./nokv package` puts there.
FROM debian:13-slim
ADD nokv-@VERSION@-linux-x64.tar.gz /opt/
RUN apt-get update && apt-get install -y --no-install-recommends curl && rm -rf /var/lib/apt/lists/* \
 && groupadd --system --gid 876 nokv \
 && useradd --system --uid 876 --gid 876 --home-dir /var/lib/nokv --create-home --skel /nonexistent nokv \
 && chmod 0700 /var/lib/nokv \
 && install -d -o 876 -g 876 -m 0755 /etc/nokv
COPY --chmod=755 <<'END' /usr/local/bin/nokv
#!/bin/sh
# The blobs are stored beside the data directory, so a database is created below the volume's root. Releases before 0.10.0 stored it at the root.
previous=
for argument; do
  shift
  if [ "$previous $argument" = "--data /var/lib/nokv" ] && [ ! -e /var/lib/nokv/nokv.format ]; then
    argument=/var/lib/nokv/data
  fi
  set -- "$@" "$argument"
  previous=$argument
done
exec /opt/nokv-@VERSION@/bin/nokv "$@"
END
# Numeric, so that Kubernetes can verify runAsNonRoot.
USER 876:876
WORKDIR /var/lib/nokv
VOLUME /var/lib/nokv
# JDBC, gRPC, HTTP
EXPOSE 8765 8432 8090 9101
# Healthy means that /readyz succeeds, with or without TLS. Set NOKV_HTTP_PORT to move the port for both server and check.
HEALTHCHECK --start-period=30s CMD for scheme in http https; do curl -fsk --noproxy '*' --max-time 5 "$scheme://127.0.0.1:${NOKV_HTTP_PORT:-9101}/readyz" && exit 0; done; exit 1
ENTRYPOINT ["nokv"]
CMD ["server", "--data", "/var/lib/nokv", "--listen", "0.0.0.0"]
