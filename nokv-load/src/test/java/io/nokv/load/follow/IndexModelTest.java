package io.nokv.load.follow;

import static io.nokv.load.follow.FollowedTree.MOUNT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Ascii;
import com.google.common.collect.MapDifference;
import com.google.common.collect.Maps;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.load.directory.Exclusion;
import io.nokv.load.directory.ImportOptions;
import io.nokv.load.directory.ImportReport;
import io.nokv.load.tree.LoadOptions;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes two real trees, their exclusions and their entries in NoKV at random, and compares each import with {@code find}. Some imports are killed first. The
 * clock of the database is ahead, so the imports trust the digests of all directories. {@code -Dnokv.seconds} sets the duration.
 */
@Tag(Tier.SYSTEM)
class IndexModelTest {
    private static final List<String> SOURCES = List.of("one", "two");
    private static final List<String> EXCLUDABLE = List.of("a-b", "x", "link");
    private static final int ROUNDS = 40;

    @TempDir
    private Path directory;
    private FollowedTree tree;
    private Random random;
    private final List<String> history = new ArrayList<>();
    private final Map<String, List<String>> exclusions = new HashMap<>();
    /** The files that a user has created in NoKV. */
    private final Set<Long> created = new HashSet<>();

    @Test
    void eachImportEqualsFind() {
        TestSeed.check(IndexModelTest.class, seeded -> {
            random = seeded;
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("nokv.seconds", Tier.size(0, 60)));
            do {
                try (FollowedTree opened = new FollowedTree(Files.createTempDirectory(directory, "run"))) {
                    tree = opened;
                    run();
                    TreeChurn.delete(tree.top.getParent());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            } while (System.nanoTime() < end);
        });
    }

    private void run() throws IOException {
        history.clear();
        exclusions.clear();
        created.clear();
        tree.settleAllFiles();
        tree.shell("mkdir one two outside; touch one/stays two/stays");
        for (int round = 0; round < ROUNDS; round++) {
            for (String source : SOURCES) {
                for (int i = round == 0 ? 40 : random.nextInt(3) * random.nextInt(4); i > 0; i--) {
                    changeSource(source);
                }
            }
            for (int i = round == 0 ? 0 : random.nextInt(4); i > 0; i--) {
                changeIndex();
            }
            List<String> order = new ArrayList<>(SOURCES);
            Collections.shuffle(order, random);
            order.forEach(this::scanAndCompare);
            checkLinks();
        }
        assertEquals(List.of(), Fsck.findings(tree.database.runner.latest(), 10));
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private Supplier<String> story(Object subject) {
        return () -> subject + " after\n"
                + String.join("\n", history.subList(Math.max(0, history.size() - 30), history.size()));
    }

    private void changeSource(String source) throws IOException {
        if (random.nextInt(10) > 0) {
            new TreeChurn(tree.top.resolve(source), tree.top.resolve("outside"), random).step();
            return;
        }
        List<Path> all;
        try (Stream<Path> walk = Files.walk(tree.top)) {
            all = walk.sorted().toList();
        }
        Path file = any(all.stream().filter(path -> Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)).toList());
        Path parent = any(all.stream().filter(path -> path.startsWith(tree.top.resolve(source))
                && Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)).toList());
        history.add("ln " + file + " " + Files.createLink(parent.resolve("hard" + history.size()), file));
    }

    /** Makes one change that a user could make in NoKV. The namespace may reject it. */
    private void changeIndex() {
        List<Map.Entry<String, TreePage.Item>> all = tree.items().entrySet().stream()
                .filter(each -> each.getKey().contains("/") && !created.contains(each.getValue().entry().inode()))
                .toList();
        Map.Entry<String, TreePage.Item> chosen = any(all);
        Entry entry = chosen.getValue().entry();
        String top = chosen.getKey().substring(0, chosen.getKey().indexOf('/') + 1);
        Entry other = any(all.stream().filter(each -> each.getKey().startsWith(top)).toList()).getValue().entry();
        long inode = entry.inode();
        FileName fresh = FileName.of("user" + history.size());
        Mutation change = switch (random.nextInt(10)) {
            case 0 ->
                new Mutation.SetAttr(MOUNT, inode, 0751, null, null, null, null, null, entry.attributes().ctimeNs());
            case 1 ->
                new Mutation.SetAttr(MOUNT, inode, null, null, null, null, null, 7L, entry.attributes().ctimeNs());
            case 2 -> Mutation.SetAttr.refresh(MOUNT, inode, null, entry.attributes().facts().after(true, true, false));
            case 3 -> new Mutation.SetXattr(MOUNT, inode, FollowedTree.LABEL, new byte[1], Mutation.XattrMode.ANY);
            case 4 -> new Mutation.Rename(MOUNT, entry.parent(), entry.name(), MOUNT, entry.parent(), fresh,
                    Mutation.RenameMode.NO_REPLACE);
            case 5 -> new Mutation.Rename(MOUNT, entry.parent(), entry.name(), MOUNT, other.parent(), other.name(),
                    random.nextBoolean() ? Mutation.RenameMode.EXCHANGE : Mutation.RenameMode.REPLACE);
            case 6 -> new Mutation.Unlink(MOUNT, entry.parent(), entry.name());
            case 7 -> new Mutation.Link(MOUNT, inode, other.parent(), fresh);
            case 8 -> new Mutation.WriteContent(MOUNT, inode, new ContentChange.Truncate(random.nextInt(200)), null);
            default -> new Mutation.Create(MOUNT, entry.parent(), fresh, NewInode.file(0644));
        };
        history.add(chosen.getKey() + ": " + Ascii.truncate(change.toString(), 150, "..."));
        try {
            long result = tree.namespace.apply(change, null).entry().inode();
            if (change instanceof Mutation.Create) {
                created.add(result);
            }
        } catch (NamespaceException e) {
            history.add("rejected: " + e.reason());
        }
    }

    private ImportReport scan(String source, LoadOptions.Reach reach) {
        return tree.runImport(new ImportOptions(tree.top.resolve(source).toString().getBytes(UTF_8), MOUNT,
                ("/" + source).getBytes(UTF_8), false,
                exclusions.getOrDefault(source, List.of()).stream().map(Exclusion::ofPattern)
                        .collect(Collectors.toSet()),
                1 + random.nextInt(20), 2).withDelete(true), reach);
    }

    /** Imports as the command does without options, and adds {@code --delete} where its error asks for that. */
    private ImportReport scanConfirming(String source) {
        Map<String, String> before = stored("");
        try {
            return scan(source, LoadOptions.Reach.OWN);
        } catch (NamespaceException e) {
            assertTrue(e.getMessage().matches("nothing was changed: .* is excluded.*"), story(e));
            assertEquals(before, stored(""), story("a rejected import has changed entries"));
            removeCreated(source);
            return scan(source, LoadOptions.Reach.UNOWNED);
        }
    }

    private void removeCreated(String source) {
        tree.items().forEach((path, item) -> {
            if (path.startsWith(source + "/") && created.remove(item.entry().inode())) {
                tree.namespace.apply(new Mutation.Unlink(MOUNT, item.entry().parent(), item.entry().name()), null);
            }
        });
    }

    private void scanAndCompare(String source) {
        if (random.nextInt(6) == 0) {
            exclusions.put(source, EXCLUDABLE.stream().filter(_ -> random.nextInt(3) == 0).toList());
        }
        history.add("import " + source + " without " + exclusions.get(source));
        String other = SOURCES.get(1 - SOURCES.indexOf(source));
        Set<String> otherPaths = stored(other + "/").keySet();
        if (random.nextInt(4) == 0) {
            tree.remainingTransactions.set(random.nextInt(6));
            try {
                scanConfirming(source);
            } catch (CancellationException _) {
                history.add("killed");
            }
            tree.remainingTransactions.set(Long.MAX_VALUE);
        }
        ImportReport report = scanConfirming(source);
        assertEquals(created, tree.items().values().stream().map(item -> item.entry().inode()).filter(created::contains)
                .collect(Collectors.toSet()), story("files of a user are gone"));
        if (!report.complete() || !report.retained().isEmpty() || exclusions.containsKey(source)) {
            // A file of a user keeps its directory, and so can be in the way of a file of the source.
            boolean hadFiles = tree.items().entrySet().stream().anyMatch(
                    each -> each.getKey().startsWith(source + "/")
                            && created.contains(each.getValue().entry().inode()));
            assertTrue(hadFiles || (report.complete() && report.retained().isEmpty()), story(report));
            if (hadFiles) {
                removeCreated(source);
                assertTrue(scanConfirming(source).complete(), story(report));
            }
        }
        MapDifference<String, String> difference = Maps.difference(found(source), stored(source + "/"));
        assertTrue(difference.areEqual(), story(difference));
        assertEquals(otherPaths, stored(other + "/").keySet(), story("the import has changed " + other));
    }

    private Map<String, String> found(String source) {
        String pruned = exclusions.getOrDefault(source, List.of()).stream().map(name -> "-name " + name + " -prune -o ")
                .collect(Collectors.joining());
        Map<String, String> files = new TreeMap<>();
        tree.shell("find " + source + " -mindepth 1 " + pruned + "-printf '%p|%y %m %s %T@ %C@ %i %b %u %l|%n\\n'")
                .lines()
                .map(line -> line.split("\\|", -1))
                .forEach(
                        fields -> files.put(fields[0], fields[1] + (fields[1].startsWith("d") ? "" : " " + fields[2])));
        return files;
    }

    private Map<String, String> stored(String prefix) {
        Map<String, String> files = new TreeMap<>();
        tree.items().forEach((path, item) -> {
            Attributes entry = item.entry().attributes();
            SourceFacts facts = entry.facts();
            if (path.startsWith(prefix)) {
                files.put(path, "%s %o %d %s %s %d %d %s %s%s".formatted(
                        entry.isDirectory() ? "d" : entry.target() == null ? "f" : "l", entry.mode(), entry.size(),
                        time(entry.mtimeNs()), time(facts.ctimeNs()), facts.inode(), facts.allocatedBytes() / 512,
                        facts.ownerName(), entry.target() == null ? "" : new String(entry.target(), UTF_8),
                        entry.isDirectory() ? "" : " " + Math.max(1, facts.linkCount())));
            }
        });
        return files;
    }

    private static String time(long nanos) {
        return "%d.%09d0".formatted(nanos / 1_000_000_000, nanos % 1_000_000_000);
    }

    /** Checks that each file has one inode, wherever its names are, so that totals count it once. */
    private void checkLinks() {
        Map<Long, Long> inodes = new HashMap<>();
        tree.items().forEach((path, item) -> {
            long file = item.entry().attributes().facts().inode();
            assertEquals(inodes.computeIfAbsent(file, _ -> item.entry().inode()), item.entry().inode(), story(path));
        });
    }
}
