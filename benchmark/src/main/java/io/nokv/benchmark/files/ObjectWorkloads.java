package io.nokv.benchmark.files;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/** S3 requests. Each client has a connection and a prefix of its own. */
final class ObjectWorkloads {
    private static final int LISTINGS = 5;

    private interface Requests {
        void send(S3Connection connection, String prefix) throws IOException;
    }

    private final int files;
    private final byte[] bytes;

    ObjectWorkloads(int files, int mebibytes) {
        this.files = files;
        this.bytes = Workload.randomBytes(mebibytes * Workload.MIB);
    }

    List<Workload<S3Connection.Endpoint>> all() {
        return List.of(new Workload<>(Workload.Kind.SMALL, this::small),
                new Workload<>(Workload.Kind.LARGE, this::large));
    }

    private static Meter.Work connected(Target<S3Connection.Endpoint> target, Requests requests) {
        return client -> {
            try (S3Connection connection = new S3Connection(target.access())) {
                requests.send(connection, "client" + client + "/project/src/");
            }
        };
    }

    private void small(Target<S3Connection.Endpoint> target, Meter meter) throws IOException {
        int count = target.share(files, meter.clients());
        meter.measure("Small PUT", count, connected(target, (s3, prefix) -> {
            for (int i = 0; i < count; i++) {
                s3.put(prefix + i, bytes, Workload.SMALL_BYTES);
            }
        }));
        meter.measure("Small GET", count, connected(target, (s3, prefix) -> {
            for (int i = 0; i < count; i++) {
                Meter.expect(Workload.SMALL_BYTES, s3.get(prefix + i), "bytes");
            }
        }));
        meter.measure("LIST, keys", LISTINGS * count, connected(target, (s3, prefix) -> {
            for (int i = 0; i < LISTINGS; i++) {
                Meter.expect(count, s3.list(prefix), "keys");
            }
        }));
        meter.measure("DeleteObjects, keys", count, connected(target, (s3, prefix) -> Meter.expect(count,
                s3.delete(IntStream.range(0, count).mapToObj(i -> prefix + i).toList()), "deleted keys")));
    }

    private void large(Target<S3Connection.Endpoint> target, Meter meter) throws IOException {
        int size = Math.max(1, bytes.length / Workload.MIB / meter.clients());
        meter.measure("Large PUT, MiB", size,
                connected(target, (s3, prefix) -> s3.put(prefix + "large", bytes, size * Workload.MIB)));
        meter.measure("Large GET, MiB", size,
                connected(target,
                        (s3, prefix) -> Meter.expect((long) size * Workload.MIB, s3.get(prefix + "large"), "bytes")));
        meter.prepare(connected(target,
                (s3, prefix) -> Meter.expect(1, s3.delete(List.of(prefix + "large")), "deleted keys")));
    }
}
