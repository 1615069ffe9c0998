package io.nokv.fsmeta.merge;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.Lineage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The versions of a dataset with their parents. Not thread-safe.
 *
 * <p>A label is committed with its parents. Before a version gets a child, it is also copied into the <i>archive</i>, a
 * series of extended attributes of the dataset. So the tree of each label contains its whole ancestry, whichever other
 * labels are retired. A label without parents was taken of the live directory, so its parent is the preceding version.
 */
public final class VersionHistory {
    private static final String SEGMENT = "user.nokv.history.";
    private static final Pattern SEGMENT_NAME = Pattern.compile(Pattern.quote(SEGMENT) + "(\\d{1,9})");
    private static final Pattern RECORD = Pattern.compile("(\\d{1,19})((?: \\d{1,19})*): ((?:[^%]|%\\p{XDigit}{2})*+)");
    private static final int SEGMENT_BYTES = 32 << 10;
    /** Half of the limit on the attributes of an inode. The oldest segment gives way to a new one. */
    private static final int MAX_SEGMENTS = 16;

    /**
     * One version. Its parents have lower numbers.
     *
     * @param snapshot null if the label is retired
     */
    public record Node(long version, String label, List<Long> parents, @Nullable SnapshotInfo snapshot) {}

    /** The reader of the extended attributes of a directory. The version 0 is the latest. */
    public interface Xattrs {
        List<Xattr> list(long directory, long version);
    }

    private final Xattrs xattrs;
    private final String mount;
    private final long directory;
    private final NavigableMap<Long, Node> nodes = new TreeMap<>();
    /** The segments of the live directory by their numbers, and the versions in them. */
    private final NavigableMap<Integer, String> segments;
    private final NavigableSet<Long> archived;

    /**
     * Reads the history of a dataset.
     *
     * @param directory the live directory, or 0 if there is none
     * @param labels the fixed snapshots of the dataset, the newest first
     */
    public VersionHistory(Namespace namespace, String mount, long directory, List<SnapshotInfo> labels) {
        this((inode, version) -> namespace.listXattrs(mount, inode, version), mount, directory, labels);
    }

    public VersionHistory(Xattrs xattrs, String mount, long directory, List<SnapshotInfo> labels) {
        this.xattrs = xattrs;
        this.mount = mount;
        this.directory = directory;
        this.segments = directory == 0 ? new TreeMap<>() : readArchive(directory, 0);
        this.archived = new TreeSet<>(nodes.keySet());
        labels.reversed().forEach(this::add);
        // A rollback or the removal of the dataset may have taken records from the live directory.
        for (SnapshotInfo label : labels) {
            if (!nodes.keySet().containsAll(node(label.readVersion()).parents)) {
                readArchive(label.rootInode(), label.readVersion());
            }
        }
    }

    private NavigableMap<Integer, String> readArchive(long inode, long version) {
        NavigableMap<Integer, String> found = new TreeMap<>();
        for (Xattr xattr : xattrs.list(inode, version)) {
            Matcher name = SEGMENT_NAME.matcher(xattr.name().toString());
            if (name.matches()) {
                found.put(Integer.valueOf(name.group(1)), new String(xattr.value(), UTF_8));
            }
        }
        found.values().stream().flatMap(String::lines).map(RECORD::matcher).filter(Matcher::matches).forEach(line -> {
            long number = Long.parseUnsignedLong(line.group(1));
            nodes.putIfAbsent(number,
                    new Node(number, URLDecoder.decode(line.group(3), UTF_8), numbers(line.group(2), number), null));
        });
        return found;
    }

    private static List<Long> numbers(String text, long below) {
        return earlier(Stream.of(text.split(" ", -1)).filter(word -> word.matches("\\d+")).map(Long::parseUnsignedLong),
                below);
    }

    private static List<Long> earlier(Stream<Long> versions, long below) {
        return versions.filter(number -> number > 0 && number < below).distinct().toList();
    }

    private void add(SnapshotInfo label) {
        long version = label.readVersion();
        List<Long> named = Objects.requireNonNull(label.fixed()).parents();
        Node known = nodes.get(version);
        List<Long> parents = known != null
                ? known.parents
                : named != null
                        ? earlier(named.stream(), version)
                        : Stream.ofNullable(nodes.lowerKey(version)).toList();
        nodes.put(version, new Node(version, label.label(), parents, label));
    }

    private Node node(long version) {
        return Objects.requireNonNull(nodes.get(version));
    }

    /** Returns the user's part of a label's message. */
    public static String message(SnapshotInfo label) {
        return Lineage.withoutParents(Objects.requireNonNull(label.fixed()).message());
    }

    /** Returns all versions, the newest first. */
    public List<Node> nodes() {
        return List.copyOf(nodes.descendingMap().values());
    }

    /** Returns the label of a version, or its number if the history has lost it. */
    public String nameOf(long version) {
        return nodes.containsKey(version) ? node(version).label : Long.toString(version);
    }

    /** Returns these versions with all their ancestors. */
    public NavigableSet<Long> ancestry(Collection<Long> versions) {
        NavigableSet<Long> found = new TreeSet<>(versions);
        for (Long at = found.floor(Long.MAX_VALUE); at != null; at = found.lower(at)) {
            found.addAll(nodes.containsKey(at) ? node(at).parents : List.of());
        }
        return found;
    }

    /** Returns the versions of the history that stand for a label or a trial. */
    private static List<Long> published(SnapshotInfo version) {
        return version.isTrial()
                ? Objects.requireNonNull(Objects.requireNonNull(version.fixed()).parents())
                : List.of(version.readVersion());
    }

    /**
     * Returns the version from which two others are merged.
     *
     * @throws IOException if there is none, if there are several, or if it is retired. Another base could bring back removed files
     */
    public SnapshotInfo mergeBase(SnapshotInfo a, SnapshotInfo b) throws IOException {
        NavigableSet<Long> common = ancestry(published(a));
        common.retainAll(ancestry(published(b)));
        String both = a.label() + " and " + b.label();
        String remedy = "; name another with nokv merge LABEL --base BASE";
        if (common.isEmpty()) {
            if (!nodes.keySet().containsAll(ancestry(published(a)))
                    || !nodes.keySet().containsAll(ancestry(published(b)))) {
                throw new IOException("the history no longer has the common ancestor of " + both + remedy);
            }
            throw new IOException(both + " have no common ancestor, as after nokv push --revive; merge them in Git, or"
                    + " name a base with nokv merge LABEL --base BASE");
        }
        long newest = common.last();
        common.removeAll(ancestry(List.of(newest)));
        if (!common.isEmpty()) {
            throw new IOException(both + " have several common ancestors, such as " + nameOf(newest) + " and "
                    + nameOf(common.last()) + "; merge them in Git, or name one with nokv merge LABEL --base BASE");
        }
        SnapshotInfo base = nodes.containsKey(newest) ? node(newest).snapshot : null;
        if (base == null) {
            throw new IOException("the common ancestor " + nameOf(newest) + " of " + both + " was retired" + remedy);
        }
        return base;
    }

    /** Returns the labels that are not among {@code named}, and that neither the live directory nor a merge of two kept labels needs. */
    public List<SnapshotInfo> unneeded(Set<Long> named) {
        List<SnapshotInfo> unneeded = new ArrayList<>();
        // The kept labels at or below each child of a version, by their positions.
        Map<Long, List<BitSet>> branches = new HashMap<>();
        int kept = 0;
        SnapshotInfo shown = SnapshotInfo
                .shown(nodes.values().stream().map(Node::snapshot).filter(Objects::nonNull).toList());
        for (Node node : nodes.descendingMap().values()) {
            List<BitSet> children = Objects.requireNonNullElse(branches.remove(node.version), List.of());
            BitSet below = new BitSet();
            children.forEach(below::or);
            if (node.snapshot != null) {
                // The shown label proves to the next push that the live directory has no other changes.
                if (node.snapshot.equals(shown) || named.contains(node.version) || isFork(children, below)) {
                    below.set(kept++);
                } else {
                    unneeded.add(node.snapshot);
                }
            }
            node.parents.forEach(parent -> branches.computeIfAbsent(parent, _ -> new ArrayList<>()).add(below));
        }
        return unneeded;
    }

    /** Returns whether two of the labels {@code below} a version are below no common child of it. */
    private static boolean isFork(List<BitSet> children, BitSet below) {
        return children.size() > 1 && below.stream().anyMatch(label -> {
            BitSet together = new BitSet();
            children.stream().filter(child -> child.get(label)).forEach(together::or);
            return !together.equals(below);
        });
    }

    /** Returns the mutations that add these versions and their ancestors to the archive of the live directory. */
    public List<Mutation> archive(List<Long> versions) {
        long floor = segments.isEmpty() || segments.firstKey() == 0 || archived.isEmpty() ? 0 : archived.first();
        NavigableMap<Integer, StringBuilder> changed = new TreeMap<>();
        int number = segments.isEmpty() ? 0 : segments.lastKey();
        StringBuilder text = new StringBuilder(segments.getOrDefault(number, ""));
        for (long version : ancestry(versions).tailSet(floor, false)) {
            if (directory != 0 && nodes.containsKey(version) && !archived.contains(version)) {
                if (text.length() >= SEGMENT_BYTES) {
                    text = new StringBuilder();
                    number++;
                }
                text.append(version);
                for (long parent : node(version).parents) {
                    text.append(' ').append(parent);
                }
                // Only ASCII makes the length that of the bytes.
                text.append(": ").append(URLEncoder.encode(node(version).label, UTF_8)).append('\n');
                changed.put(number, text);
            }
        }
        List<Mutation> mutations = new ArrayList<>();
        for (int old : segments.headMap(number - MAX_SEGMENTS, true).keySet()) {
            mutations.add(new Mutation.RemoveXattr(mount, directory, XattrName.of(SEGMENT + old)));
        }
        changed.tailMap(number - MAX_SEGMENTS, false).forEach((at, lines) -> mutations.add(new Mutation.SetXattr(mount,
                directory, XattrName.of(SEGMENT + at), lines.toString().getBytes(UTF_8), Mutation.XattrMode.ANY)));
        return mutations;
    }
}
