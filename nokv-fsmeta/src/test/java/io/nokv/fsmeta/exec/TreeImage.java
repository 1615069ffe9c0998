package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.exec.content.StoredContent;
import io.nokv.fsmeta.exec.read.DentryListing;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Every path of a tree at one version, read from the rows. The top has the empty path, and all others start with a slash. */
record TreeImage(NavigableMap<String, TreeImage.Node> nodes) {
    /** @param timeless everything that a merge compares, except the mtime */
    record Node(long parent, @Nullable FileName name, Attributes attributes, String timeless, List<BlobId> blobs) {
        long inode() {
            return attributes.inode();
        }

        boolean isDirectory() {
            return attributes.isDirectory();
        }

        String value() {
            return isDirectory() ? timeless : timeless + " at " + attributes.mtimeNs();
        }
    }

    static TreeImage read(NamespaceReads reads, long top) {
        TreeImage image = new TreeImage(new TreeMap<>());
        image.add(reads, "", reads.entryOf(top));
        return image;
    }

    private void add(NamespaceReads reads, String path, Entry entry) {
        Attributes a = entry.attributes();
        List<Extent> extents = a.type() == FileType.FILE
                ? StoredContent.of(reads, a.inode()).extents(0, Long.MAX_VALUE, Content.MAX_EXTENTS)
                : List.of();
        String xattrs = reads.xattrs(a.inode()).stream()
                .map(xattr -> xattr.name() + "=" + new String(xattr.value(), StandardCharsets.UTF_8))
                .collect(Collectors.joining(","));
        nodes.put(path, new Node(entry.parent(), entry.name(), a, a.type() + " " + Integer.toOctalString(a.mode()) + " "
                + a.size() + " {" + xattrs + "} " + Arrays.toString(a.target()) + " " + extents.hashCode(),
                extents.stream().map(Extent::blob).distinct().toList()));
        if (a.isDirectory()) {
            DentryListing entries = DentryListing.whole(() -> reads, a.inode());
            while (entries.next() != null) {
                add(reads, path + "/" + entries.entry().name(), entries.entry());
            }
        }
    }

    @Nullable
    Node get(String path) {
        return nodes.get(path);
    }

    @Nullable
    String value(String path) {
        return nodes.containsKey(path) ? nodes.get(path).value() : null;
    }

    @Nullable
    String timeless(String path) {
        return nodes.containsKey(path) ? nodes.get(path).timeless : null;
    }

    /** Returns the inode at a path, or 0. */
    long inode(String path) {
        return nodes.containsKey(path) ? nodes.get(path).inode() : 0;
    }

    boolean isDirectory(String path) {
        return nodes.containsKey(path) && nodes.get(path).isDirectory();
    }

    /** Returns the values at and below a path. */
    Map<String, String> values(String top) {
        Map<String, String> values = new TreeMap<>();
        nodes.keySet().stream().filter(path -> isAtOrBelow(path, top)).forEach(path -> values.put(path, value(path)));
        return values;
    }

    List<String> pathsOf(long inode) {
        return nodes.keySet().stream().filter(path -> inode(path) == inode).toList();
    }

    List<String> pathsOf(List<BlobId> blobs) {
        return nodes.keySet().stream().filter(path -> nodes.get(path).blobs.equals(blobs)).toList();
    }

    /** Returns the inode of a path with the version of its last change. */
    String stamp(String path) {
        return nodes.containsKey(path) ? inode(path) + "@" + nodes.get(path).attributes.version() : "";
    }

    boolean isUntouchedIn(TreeImage later) {
        return paths(this, later).stream().allMatch(path -> stamp(path).equals(later.stamp(path)));
    }

    static SortedSet<String> paths(TreeImage... images) {
        SortedSet<String> paths = new TreeSet<>();
        Arrays.stream(images).forEach(image -> paths.addAll(image.nodes.keySet()));
        return paths;
    }

    static boolean isAtOrBelow(String path, String top) {
        return path.equals(top) || path.startsWith(top + "/");
    }

    @Override
    public String toString() {
        return nodes.keySet().stream().map(path -> "\n  " + path + " #" + inode(path) + " " + value(path))
                .collect(Collectors.joining());
    }
}
