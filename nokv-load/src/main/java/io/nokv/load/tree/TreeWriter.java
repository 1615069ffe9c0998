package io.nokv.load.tree;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.client.RetryPolicy;
import io.nokv.load.tree.Directory.Child;
import io.nokv.load.tree.Directory.Segment;
import io.nokv.load.tree.LinkWrites.Link;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes a directory match a stream of entries in depth-first order, and creates missing parents.
 *
 * <p>The stream is cut into windows. The caller's thread first creates the directories of a window, so that the files can be written by
 * independent transactions on other threads. It leaves a new directory with only a few files to their transaction, and reads the next window.
 * When the files of a window are written, another thread adds the hard links
 * and sets the times of the finished directories. At most two windows are in memory.
 */
public final class TreeWriter implements Consumer<PathEntry>, AutoCloseable {
    /** The policy of imports and loads, which should outlast an election, a restart of the server, and any overload. */
    public static final RetryPolicy RETRIES = RetryPolicy.forLoads(Duration.ofMinutes(1));

    /** An entry weighs one per step, and one per this many bytes. */
    private static final int BYTES_PER_WEIGHT = 1024;

    private static final class Window {
        private final List<Directory> opened = new ArrayList<>();
        private final List<Segment> segments = new ArrayList<>();
        private final List<Link> links = new ArrayList<>();
        private final List<Directory> closed = new ArrayList<>();
        private final List<Future<?>> tasks = new ArrayList<>();
        /** The paths whose files may have kept labels. */
        private final List<String> returning = new ArrayList<>();
        private int weight;
        /** The entries that count as {@link LoadCounters#merged}. */
        private int entries;
    }

    private final WriteContext context;
    private final Directory top = new Directory(null, new byte[0]);
    private final Deque<Directory> open = new ArrayDeque<>();
    private final DirectoryWrites directories;
    private final ExecutorService workers;
    private final ExecutorService finisher = Executors
            .newSingleThreadExecutor(Thread.ofPlatform().daemon().name("nokv-load-finish").factory());
    private final int windowWeight;
    /** The open directories that may have kept labels. A directory gets its identity only when it is complete. */
    private final Set<String> returningDirectories = new HashSet<>();
    private Window window = new Window();
    /** The completion of the previous window. */
    private Future<?> previous = CompletableFuture.completedFuture(null);
    private volatile boolean stopped;

    public TreeWriter(Namespace namespace, TargetDirectory target, LoadOptions options, TreeSource source,
            LoadCounters counters) {
        context = new WriteContext(namespace, target.mount(), options, source, counters, target.scan());
        top.inode = target.inode();
        top.stored = top.inode == 0 ? null : namespace.getAttr(target.mount(), top.inode, 0);
        top.empty = top.inode == 0 || namespace.readDir(target.mount(), top.inode, null, 1, 0).items().isEmpty();
        open.push(top);
        directories = new DirectoryWrites(context, top);
        windowWeight = 2 * options.batch() * options.inFlight();
        workers = Executors.newFixedThreadPool(options.inFlight(),
                Thread.ofPlatform().daemon().name("nokv-load-", 0).factory());
    }

    @Override
    public void accept(PathEntry entry) {
        context.counters().merged.increment();
        window.entries++;
        if (entry.linkTo == null && !entry.isDirectory()) {
            context.counters().bytes.add(entry.initialSize());
        }
        context.counters().invalidAcls.add(EntryAcls.correct(entry));
        context.scan().observe(entry);
        if (context.scan().kept().mayHave(entry)) {
            if (entry.isDirectory()) {
                returningDirectories.add(BytePaths.of(entry.path));
            } else {
                window.returning.add(BytePaths.of(entry.path));
            }
        }
        if (entry.path.length == 0) {
            top.entry = entry;
            top.checkMount(context);
            if (top.entry != null && top.stored != null) {
                ReplacedTop.suspendGrants(context, entry, top.stored);
                directories.compareDigests(List.of(top));
            }
            return;
        }
        openParentOf(entry.path);
        if (entry.isDirectory()) {
            openDirectory(entry.path, entry);
        } else if (entry.linkTo != null) {
            FileName name = TreePaths.lastName(entry.path);
            open.element().hasDependents = true;
            window.links.add(new Link(open.element(), name, entry));
            keep(name);
        } else {
            add(new Child(TreePaths.lastName(entry.path), entry), weight(entry));
        }
        grow(weight(entry));
    }

    /** Accepts a file with one name. Its entry is created only if the digest of its directory differs. Any thread may call {@code entry}. */
    public void acceptLater(byte[] path, Supplier<PathEntry> entry) {
        openParentOf(path);
        PathEntry parent = open.element().entry;
        if (parent == null || parent.digest == null || context.scan().kept().hasRows()) {
            open.element().names--;
            accept(entry.get());
        } else if (open.element().isUnchanged) {
            context.counters().unchanged.increment();
        } else {
            add(new Child(TreePaths.lastName(path), null, entry), 1);
            grow(1);
        }
    }

    /** Takes the place of an entry that the source has but does not pass, so that the stored entry is neither changed nor deleted. */
    public void skip(byte[] path) {
        openParentOf(path);
        keep(TreePaths.lastName(path));
        grow(1);
    }

    /** Returns whether a failure of the writer shows that another client has changed the same entries. */
    public static boolean isConcurrentChange(NamespaceException failure) {
        return Removal.isConcurrentChange(failure);
    }

    private void openParentOf(byte[] path) {
        while (!TreePaths.isBelow(path, open.element().path)) {
            closeDirectory();
        }
        for (int i = open.element().path.length + 1; i < path.length; i++) {
            if (path[i] == '/') {
                openDirectory(Arrays.copyOf(path, i), null);
            }
        }
        open.element().names++;
    }

    private void grow(int weight) {
        window.weight += weight;
        if (window.weight >= windowWeight) {
            dispatch();
        }
    }

    private static int weight(PathEntry entry) {
        int bytes = entry.path.length + (entry.target == null ? 0 : entry.target.length);
        for (Xattr xattr : entry.xattrs) {
            bytes += xattr.value().length;
        }
        bytes += entry.content == null ? 0 : entry.content.location().length() + entry.content.data().length;
        return 1 + entry.xattrs.size() + bytes / BYTES_PER_WEIGHT;
    }

    private void add(Child child, int weight) {
        if (open.element().add(child, weight) >= context.options().batch()) {
            window.segments.add(open.element().seal(false));
        }
    }

    /** Protects a name that another stage writes from being deleted. */
    private void keep(FileName name) {
        if (context.options().delete() && !top.empty) {
            add(new Child(name, null), 1);
        }
    }

    private void openDirectory(byte[] path, @Nullable PathEntry entry) {
        keep(TreePaths.lastName(path));
        Directory directory = new Directory(open.element(), path);
        open.element().hasDependents = true;
        directory.entry = entry;
        window.opened.add(directory);
        window.weight += 1 + path.length / BYTES_PER_WEIGHT;
        open.push(directory);
    }

    private void closeDirectory() {
        Directory directory = open.pop();
        directory.closed = true;
        if (!returningDirectories.isEmpty() && returningDirectories.remove(BytePaths.of(directory.path))) {
            window.returning.add(BytePaths.of(directory.path));
        }
        if (directory.hasPending() || (!top.empty && directory.isPruned(context.options()))) {
            window.segments.add(directory.seal(true));
        }
        window.closed.add(directory);
    }

    private void dispatch() {
        open.stream().filter(Directory::hasPending).forEach(directory -> window.segments.add(directory.seal(false)));
        for (int from = 0; from < window.opened.size(); from += Namespace.MAX_PAGE) {
            directories.resolve(window.opened.subList(from, Math.min(window.opened.size(), from + Namespace.MAX_PAGE)));
        }
        for (Segment segment : window.segments) {
            if (segment.directory().isUnchanged) {
                context.counters().unchanged.add(segment.children().stream()
                        .filter(child -> child.entry() != null || child.later() != null).count());
            }
        }
        window.segments.removeIf(segment -> segment.directory().isSkipped || segment.directory().isUnchanged);
        window.links.removeIf(link -> link.directory().isSkipped);
        List<Segment> task = new ArrayList<>();
        int weight = 0;
        for (Segment segment : window.segments) {
            if (weight > 0 && weight + segment.weight() > context.options().batch()) {
                submit(task);
                task = new ArrayList<>();
                weight = 0;
            }
            task.add(segment);
            weight += segment.weight();
        }
        submit(task);
        Tasks.await(previous);
        Window dispatched = window;
        previous = finisher.submit(() -> settle(dispatched));
        window = new Window();
    }

    private void submit(List<Segment> segments) {
        window.tasks.add(workers.submit(() -> {
            if (!stopped) {
                segments.forEach(segment -> segment.children().replaceAll(this::withEntry));
                new FileWrites(context, segments).run();
            }
        }));
    }

    private Child withEntry(Child child) {
        if (child.later() == null) {
            return child;
        }
        PathEntry entry = child.later().get();
        context.scan().observe(entry);
        return new Child(child.name(), entry);
    }

    private void settle(Window written) {
        written.tasks.forEach(Tasks::await);
        if (stopped) {
            return;
        }
        new LinkWrites(context, top.inode).write(written.links);
        directories.complete(written.closed);
        context.scan().kept().restore(context, top.inode, written.returning);
        context.counters().committed.add(written.entries);
    }

    /** Writes everything that is left, and returns the entry of the top directory, or null if the stream had none. */
    public @Nullable PathEntry finish() {
        while (!open.isEmpty()) {
            closeDirectory();
        }
        dispatch();
        Tasks.await(previous);
        context.shared().restoreCtimes(context);
        directories.setQuotas();
        return top.entry;
    }

    /** Waits for the transactions in flight, and starts no further ones. */
    @Override
    public void close() {
        stopped = true;
        workers.close();
        finisher.close();
    }
}
