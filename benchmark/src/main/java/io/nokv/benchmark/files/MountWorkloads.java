package io.nokv.benchmark.files;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;

/** Programs on a mounted file system. Each client has a directory of its own. */
final class MountWorkloads {
    private static final int FILES_PER_DIRECTORY = 25;
    private static final int LINE_BYTES = 100;
    /** Longer than NoKV delays its closes. Each open of a large dataset comes that late. */
    private static final Duration BETWEEN_EPOCHS = Duration.ofMillis(2_500);

    private final Account account;
    private final Path local;
    private final int files;
    private final int mebibytes;

    MountWorkloads(Account account, Path local, int files, int mebibytes) throws IOException {
        this.account = account;
        this.local = local;
        this.files = files;
        this.mebibytes = mebibytes;
        Files.write(local.resolve("large"), Workload.randomBytes(mebibytes * Workload.MIB), StandardOpenOption.CREATE,
                StandardOpenOption.SYNC);
    }

    List<Workload<Path>> all() {
        return List.of(new Workload<>(Workload.Kind.SMALL, this::tree),
                new Workload<>(Workload.Kind.FSYNC, this::syncs),
                new Workload<>(Workload.Kind.LARGE, this::large));
    }

    private static Path home(Target<Path> target, int client) {
        return target.access().resolve("client" + client);
    }

    /** Returns an archive whose files are five names deep once a client has unpacked it. */
    private Path archive(int count) throws IOException {
        Path archive = local.resolve(count + ".tar");
        if (!Files.exists(archive)) {
            Path tree = local.resolve("tree" + count);
            for (int i = 0; i < count; i++) {
                Files.write(
                        Files.createDirectories(tree.resolve("project/src/d" + i / FILES_PER_DIRECTORY))
                                .resolve("file" + i),
                        Workload.randomBytes(Workload.SMALL_BYTES));
            }
            Daemons.run("tar", "-cf", archive, "-C", tree, "project");
        }
        return archive;
    }

    private void tree(Target<Path> target, Meter meter) throws IOException {
        int count = target.share(files, meter.clients());
        Path archive = archive(count);
        meter.prepare(client -> account.run("mkdir", home(target, client)));
        meter.measure("untar", count, client -> account.run("tar", "-xf", archive, "-C", home(target, client)));
        meter.measure("`ls -lR`", count, client -> Meter.expect(count,
                account.run("ls", "-lR", home(target, client)).lines().filter(line -> line.startsWith("-")).count(),
                "files"));
        Meter.Work read = client -> Meter.expect((long) count * Workload.SMALL_BYTES,
                account.run("find", home(target, client), "-type", "f", "-exec", "cat", "{}", "+").length(), "bytes");
        meter.prepare(read);
        meter.pause(BETWEEN_EPOCHS);
        meter.measure("Second epoch", count, read);
        meter.measure("`rm -r`", count, client -> account.run("rm", "-r", home(target, client)));
    }

    private void syncs(Target<Path> target, Meter meter) throws IOException {
        int count = target.share(files / 2, meter.clients());
        byte[] bytes = Workload.randomBytes(Workload.SMALL_BYTES);
        meter.prepare(client -> account.run("mkdir", home(target, client)));
        meter.measure("Create with `fsync`", count, account.inThread(client -> {
            for (int i = 0; i < count; i++) {
                try (FileOutputStream out = new FileOutputStream(home(target, client).resolve("file" + i).toFile())) {
                    out.write(bytes);
                    out.getFD().sync();
                }
            }
        }));
        meter.measure("Append with `fsync`", count, account.inThread(client -> {
            try (FileOutputStream out = new FileOutputStream(home(target, client).resolve("log").toFile(), true)) {
                for (int i = 0; i < count; i++) {
                    out.write(bytes, 0, LINE_BYTES);
                    out.getFD().sync();
                }
            }
        }));
        meter.prepare(client -> {
            Meter.expect((long) count * LINE_BYTES, Files.size(home(target, client).resolve("log")), "bytes");
            account.run("rm", "-r", home(target, client));
        });
    }

    private void large(Target<Path> target, Meter meter) throws IOException {
        int size = Math.max(1, mebibytes / meter.clients());
        IntFunction<Path> file = client -> target.access().resolve("large" + client);
        meter.measure("Large write, MiB", size, client -> account.run("dd", "if=" + local.resolve("large"),
                "of=" + file.apply(client), "bs=1M", "count=" + size, "conv=fsync", "status=none"));
        // Drops the pages of this file alone.
        meter.prepare(
                client -> account.run("dd", "if=" + file.apply(client), "iflag=nocache", "count=0", "status=none"));
        meter.measure("Large read, MiB", size,
                client -> account.run("dd", "if=" + file.apply(client), "of=/dev/null", "bs=1M", "status=none"));
        meter.prepare(client -> {
            Meter.expect((long) size * Workload.MIB, Files.size(file.apply(client)), "bytes");
            Files.delete(file.apply(client));
        });
    }
}
