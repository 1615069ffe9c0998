package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Mutation.RenameMode;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Quota;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * A client that creates, renames and removes files and directories in a tree of its own, through any node of a cluster. It retries each change until
 * the outcome is known, so it knows the tree exactly, and compares it with the server's now and then. A cluster spreads directories over the regions
 * of a mount, so most renames span regions.
 */
final class ClusterClient implements Runnable, AutoCloseable {
    private static final int MAX_FILES = 100;
    private static final int MAX_DIRECTORIES = 5;
    private static final int MAX_BYTES = 1_000_000;
    private static final int CALLS_BETWEEN_LOOKS = 20;

    /** A file or directory. Its name is unique in the tree. */
    private record File(long parent, long inode, long bytes) {}

    private final RetryingClient client;
    private final String mount;
    private final AtomicLong acknowledged;
    private final RandomGenerator random;
    private final TreeMap<String, File> files = new TreeMap<>();
    private final TreeMap<String, File> directories = new TreeMap<>();
    private final long top;
    private long names;
    private volatile boolean stopped;
    private volatile Throwable failure;
    private volatile long lastAnswerNanos = System.nanoTime();
    private long longestSilenceNanos;

    /** @param ports of the nodes for namespace calls */
    ClusterClient(List<Integer> ports, String mount, String name, AtomicLong acknowledged, long seed) {
        this.mount = mount;
        this.acknowledged = acknowledged;
        this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        this.client = new RetryingClient(ports, random.nextLong());
        this.top = client.mkdir(mount, Namespace.ROOT_INODE, name);
        ask(namespace -> namespace.setQuota(mount, top, (long) MAX_FILES * MAX_BYTES, MAX_FILES + MAX_DIRECTORIES));
    }

    /** Makes an empty file in the root directory of any mount; returns its inode. */
    long createFile(String of, String name) {
        return apply(new Mutation.Create(of, Namespace.ROOT_INODE, FileName.of(name), NewInode.file(0644))).entry()
                .inode();
    }

    void setSize(String of, long inode, long bytes) {
        apply(new Mutation.SetAttr(of, inode, null, null, null, bytes, null, null, null));
    }

    private <T> T ask(Function<Namespace, T> call) {
        T answer = client.call(call);
        answered();
        return answer;
    }

    private MutationResult apply(Mutation mutation) {
        MutationResult result = client.apply(mutation);
        answered();
        return result;
    }

    @Override
    public void run() {
        try {
            for (long calls = 1; !stopped; calls++) {
                change();
                acknowledged.incrementAndGet();
                if (calls % CALLS_BETWEEN_LOOKS == 0) {
                    verify();
                }
            }
            verify();
        } catch (Throwable e) {
            failure = e;
        }
    }

    private void change() {
        int choice = random.nextInt(12);
        if (choice >= 10) {
            changeDirectory();
        } else if (files.isEmpty() || choice < 5 && files.size() < MAX_FILES) {
            NewInode file = NewInode.file(0644);
            create(files, new NewInode(file.type(), file.mode(), 0, 0, random.nextInt(MAX_BYTES), 0, null, null));
        } else if (choice < 8) {
            rename(files, anyName(files), anyDirectory());
        } else {
            String name = anyName(files);
            apply(new Mutation.Unlink(mount, files.remove(name).parent(), FileName.of(name)));
        }
    }

    /** Creates or moves a directory, or moves one entry out of it, or removes it if it is empty. */
    private void changeDirectory() {
        if (directories.size() < MAX_DIRECTORIES) {
            create(directories, NewInode.directory(0755));
            return;
        }
        String name = random.nextBoolean() ? anyName(directories) : emptiestDirectory();
        File directory = directories.get(name);
        List<String> children = children(directory.inode());
        if (children.isEmpty()) {
            apply(new Mutation.RemoveDir(mount, directories.remove(name).parent(), FileName.of(name)));
        } else if (random.nextInt(3) == 0) {
            long target = anyDirectory();
            rename(directories, name, isWithin(target, directory.inode()) ? top : target);
        } else {
            rename(files.containsKey(children.getFirst()) ? files : directories, children.getFirst(), top);
        }
    }

    private String emptiestDirectory() {
        return Collections.min(directories.keySet(),
                Comparator.comparingInt(name -> children(directories.get(name).inode()).size()));
    }

    private List<String> children(long directory) {
        return all().entrySet().stream().filter(named -> named.getValue().parent() == directory).map(Map.Entry::getKey)
                .toList();
    }

    private boolean isWithin(long directory, long ancestor) {
        return directory == ancestor || directories.values().stream()
                .anyMatch(one -> one.inode() == directory && isWithin(one.parent(), ancestor));
    }

    private void create(Map<String, File> among, NewInode inode) {
        String name = "f" + names++;
        long parent = anyDirectory();
        Entry made = apply(new Mutation.Create(mount, parent, FileName.of(name), inode)).entry();
        among.put(name, new File(parent, made.inode(), inode.size()));
    }

    private void rename(Map<String, File> among, String name, long toParent) {
        String to = "r" + names++;
        File file = among.remove(name);
        apply(new Mutation.Rename(mount, file.parent(), FileName.of(name), mount, toParent, FileName.of(to),
                RenameMode.NO_REPLACE));
        among.put(to, new File(toParent, file.inode(), file.bytes()));
    }

    private String anyName(Map<String, File> among) {
        return new ArrayList<>(among.keySet()).get(random.nextInt(among.size()));
    }

    private long anyDirectory() {
        return random.nextInt(directories.size() + 1) == 0 ? top : directories.get(anyName(directories)).inode();
    }

    private Map<String, File> all() {
        Map<String, File> all = new TreeMap<>(files);
        all.putAll(directories);
        return all;
    }

    /** Checks that the tree and the quota's usage are exactly what was acknowledged. */
    private void verify() {
        Map<String, File> found = new TreeMap<>();
        list(top, found);
        assertEquals(all(), found);
        Quota quota = ask(namespace -> namespace.quota(mount, top));
        assertEquals(fileCount(), quota.usedInodes());
        assertEquals(byteCount(), quota.usedBytes());
    }

    private void list(long directory, Map<String, File> into) {
        for (Entry entry : ask(namespace -> namespace.readDirPlus(mount, directory, null, 1_000, 0)).entries()) {
            assertNull(into.put(entry.name().escaped(), new File(directory, entry.inode(), entry.attributes().size())));
            if (entry.attributes().type() == FileType.DIRECTORY) {
                list(entry.inode(), into);
            }
        }
    }

    String lastError() {
        return client.lastError();
    }

    String mount() {
        return mount;
    }

    long byteCount() {
        return files.values().stream().mapToLong(File::bytes).sum();
    }

    /** Returns the number of files and directories below the top directory. */
    long fileCount() {
        return files.size() + directories.size();
    }

    void stop() {
        stopped = true;
    }

    Throwable failure() {
        return failure;
    }

    private synchronized void answered() {
        long now = System.nanoTime();
        longestSilenceNanos = Math.max(longestSilenceNanos, now - lastAnswerNanos);
        lastAnswerNanos = now;
    }

    /** Whether it got an answer after {@code nanos}. */
    boolean wasAnsweredAfter(long nanos) {
        return lastAnswerNanos - nanos > 0;
    }

    /** The longest time between two answers since the last call. */
    synchronized long takeLongestSilenceNanos() {
        long longest = longestSilenceNanos;
        longestSilenceNanos = 0;
        return longest;
    }

    @Override
    public void close() {
        client.close();
    }
}
