package io.nokv.benchmark.namespace;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** A tree of a million files in a thousand directories: its sum, its removal, and what other clients notice while it is reclaimed. */
final class WholeTree {
    private static final String MOUNT = "tree";
    private static final int DIRECTORIES = 1_000;
    private static final int FILES_EACH = 1_000;
    private static final int TRAINING_DIRECTORIES = 50;
    private static final int PHASES = 3;
    private static final int SUMS = 500;
    private static final int CLIENTS = 4;
    private static final long PHASE_NANOS = 10_000_000_000L;

    private final Namespace namespace;
    private final AtomicLong numbers = new AtomicLong();

    WholeTree(Namespace namespace) {
        this.namespace = namespace;
    }

    void run() {
        namespace.registerMount(MOUNT);
        long top = mkdir("large");
        long others = mkdir("others");
        fill(top, DIRECTORIES);
        // The virtual machine compiles the calls of the others, and reclaiming, before anything is measured.
        fill(mkdir("training"), TRAINING_DIRECTORIES);
        removal(Features.ROOT, FileName.of("training"));
        emptyTrash();
        do {
            beside(others);
        } while (usedInodes() - numbers.get() > DIRECTORIES * (FILES_EACH + 2L));
        sum(top);
        List<Histogram[]> before = phases(others);
        System.out.printf(Locale.ROOT, "| RemoveSubtree of it | %.1f ms |%n",
                removal(Features.ROOT, FileName.of("large")));
        emptyTrash();
        long used = usedInodes() - numbers.get();
        List<Histogram[]> during = phases(others);
        long left = usedInodes() - numbers.get();
        for (int call = 0; call < during.getFirst().length; call++) {
            double with = medianP99(during, call);
            double without = medianP99(before, call);
            System.out.printf(Locale.ROOT, "| p99 of %s while it is reclaimed; before | %.2f ms | %.2f ms | %.2f |%n",
                    call == 0 ? "creates" : "lookups", with, without, with / without);
        }
        System.out.printf(Locale.ROOT, "| reclaimed meanwhile | %,.0f entries/s | %,d left |%n",
                (used - left) * 1e9 / (PHASES * PHASE_NANOS), left);
    }

    private List<Histogram[]> phases(long directory) {
        return Stream.generate(() -> beside(directory)).limit(PHASES).toList();
    }

    /** Milliseconds. */
    private static double medianP99(List<Histogram[]> phases, int call) {
        return phases.stream().mapToLong(phase -> phase[call].getValueAtPercentile(99)).sorted().toArray()[PHASES / 2]
                / 1e6;
    }

    private void emptyTrash() {
        removal(Namespace.TRASH_INODE,
                namespace.readDir(MOUNT, Namespace.TRASH_INODE, null, 1, 0).items().getFirst().name());
    }

    private long usedInodes() {
        return namespace.quota(MOUNT, Features.ROOT).usedInodes();
    }

    private long mkdir(String name) {
        return namespace
                .apply(new Mutation.Create(MOUNT, Features.ROOT, FileName.of(name), NewInode.directory(0755)), null)
                .entry().inode();
    }

    private void fill(long top, int directories) {
        AtomicInteger next = new AtomicInteger();
        Features.together(3, _ -> {
            for (int directory = next.getAndIncrement(); directory < directories; directory = next.getAndIncrement()) {
                List<Mutation> steps = new ArrayList<>();
                steps.add(new Mutation.Create(MOUNT, top, FileName.of("d" + directory), NewInode.directory(0755)));
                for (int file = 0; file < FILES_EACH; file++) {
                    steps.add(new Mutation.Create(MOUNT, Mutation.resultOf(0), FileName.of("f" + file),
                            NewInode.file(0644)));
                }
                namespace.transact(steps, null);
            }
        });
    }

    private void sum(long top) {
        Histogram times = new Histogram(3);
        long first = 0;
        for (int i = 0; i < SUMS; i++) {
            long begun = System.nanoTime();
            long files = namespace.du(MOUNT, top, 0).files();
            long nanos = System.nanoTime() - begun;
            first = i == 0 ? nanos : first;
            times.recordValue(nanos);
            if (files != DIRECTORIES * FILES_EACH) {
                throw new IllegalStateException("Du counts " + files + " files");
            }
        }
        System.out.printf(Locale.ROOT,
                "| Du of %,d files in %,d directories | median of %d: %.1f ms | the first: %.0f ms |%n",
                DIRECTORIES * FILES_EACH, DIRECTORIES, SUMS, times.getValueAtPercentile(50) / 1e6, first / 1e6);
    }

    /** Milliseconds. */
    private double removal(long parent, FileName name) {
        long begun = System.nanoTime();
        namespace.apply(new Mutation.RemoveSubtree(MOUNT, parent, name), null);
        return (System.nanoTime() - begun) / 1e6;
    }

    /** The times of creates and of lookups, which some clients make in turn. */
    private Histogram[] beside(long directory) {
        Histogram[] times = {new ConcurrentHistogram(3), new ConcurrentHistogram(3)};
        long begun = System.nanoTime();
        Features.together(CLIENTS, _ -> {
            for (long now = System.nanoTime(); now - begun < PHASE_NANOS; now = System.nanoTime()) {
                FileName name = FileName.of("f" + numbers.incrementAndGet());
                namespace.apply(new Mutation.Create(MOUNT, directory, name, NewInode.file(0644)), null);
                long created = System.nanoTime();
                namespace.lookup(MOUNT, directory, name, 0);
                times[1].recordValue(System.nanoTime() - created);
                times[0].recordValue(created - now);
            }
        });
        return times;
    }
}
