package io.nokv.benchmark.scale;

import io.nokv.benchmark.group.Pause;
import io.nokv.benchmark.scale.ScaleCluster.Directory;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.proto.cluster.v1.Region;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Measures the stored bytes of a file in one replica. Small disks have small memtables, so nearly all rows are in tables by the end. */
final class Footprint {
    private static final int FILES_PER_DIRECTORY = 500;
    /** Longer than a leader takes to measure a region that was just written. */
    private static final long MEASURE_MILLIS = 15_000;

    private Footprint() {}

    static void run(ScaleCluster cluster, int entries) throws IOException {
        Retries retries = new Retries();
        SplittableRandom random = new SplittableRandom(1);
        List<Directory> directories = cluster.createDirectories(Math.ceilDiv(entries, FILES_PER_DIRECTORY), false);
        try (NamespaceClient client = ScaleCluster.connect(cluster.stores().getFirst())) {
            for (Directory directory : directories) {
                List<Mutation.Create> files = Stream
                        .generate(() -> new Mutation.Create(ScaleCluster.MOUNT, directory.inode(),
                                FileName.of("part-" + HexFormat.of().toHexDigits(random.nextLong()) + ".parquet"),
                                new NewInode(FileType.FILE, 0644, 1000, 1000, random.nextLong(1L << 30), 0, null,
                                        null)))
                        .limit(FILES_PER_DIRECTORY).toList();
                RequestId id = new RequestId(random.nextLong(), random.nextLong());
                retries.call(() -> client.transact(files, id));
            }
        }
        Pause.millis(MEASURE_MILLIS);
        long files = (long) directories.size() * FILES_PER_DIRECTORY;
        long bytes = cluster.regions().values().stream().mapToLong(Region::getBytes).sum();
        System.out.printf(Locale.ROOT,
                "%,d files with random names of 29 bytes: %d bytes each in one replica, with the change log%n",
                files, bytes / files);
    }
}
