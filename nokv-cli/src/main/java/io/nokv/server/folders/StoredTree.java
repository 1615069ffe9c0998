package io.nokv.server.folders;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.content.MountContents;
import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentDirPage;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.Xattr;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A directory of a mount at one version. */
final class StoredTree extends FileTree {
    private static final int PAGE = 2_000;
    private static final Pattern SHA256 = Pattern.compile(Content.SHA256_PREFIX + "[0-9a-f]{64}");

    final long version;
    private final MountContents contents;
    private final Map<String, Stat> entries = new HashMap<>();

    private StoredTree(MountContents contents, long version) {
        this.contents = contents;
        this.version = version;
    }

    /** Lists a directory with the content references of its files. The directory 0 is empty. */
    static StoredTree list(MountContents contents, long top, long version) throws IOException {
        StoredTree tree = new StoredTree(contents, version);
        Deque<String> directories = new ArrayDeque<>(top == 0 ? List.of() : List.of(""));
        while (!directories.isEmpty()) {
            String directory = directories.pop();
            long inode = directory.isEmpty() ? top : tree.attributes(directory).inode();
            FileName after = null;
            do {
                ContentDirPage page = contents.namespace().contents().readDirPlus(contents.mount(), inode, after, PAGE,
                        version);
                for (int i = 0; i < page.contents().size(); i++) {
                    Entry entry = page.page().entries().get(i);
                    String path = RelativePaths.child(directory, text(entry.name().bytes(), directory));
                    tree.visit(path, entry, page.contents().get(i));
                    if (Item.isDirectory(tree.items.get(path))) {
                        directories.push(path);
                    }
                }
                after = page.page().next();
            } while (after != null);
        }
        return tree;
    }

    private void visit(String path, Entry entry, @Nullable ContentPage first) throws IOException {
        Attributes a = entry.attributes();
        if (RelativePaths.isReserved(RelativePaths.name(path))) {
            skipped.add(path);
        } else if (a.type() == FileType.FILE) {
            Content content = whole(a.inode(), first);
            boolean isRecorded = SHA256.matcher(content.checksum()).matches();
            entries.put(path, new Stat(entry, List.of(), new ContentPage(content, 0, version), version));
            // A recorded digest needs no cache, and the bytes at an unpinned location can change at any time.
            boolean isCached = !isRecorded && (content.kind() != Content.Kind.LOCATION || content.isPinned());
            add(path,
                    Item.file(a.size(), a.mode(),
                            isRecorded ? content.checksum().substring(Content.SHA256_PREFIX.length()) : ""),
                    new Details(a.mode(), a.mtimeNs(), isCached ? fingerprint(content.toString()) : "", isCached));
        } else if (a.isDirectory() || a.type() == FileType.SYMLINK) {
            entries.put(path, new Stat(entry, List.of(), null, version));
            // Java drops repeated and trailing slashes when it creates a symlink, so targets are compared without them.
            add(path, a.isDirectory() ? Item.DIRECTORY : Item.symlink(Path.of(text(a.target(), path)).toString()),
                    new Details(a.mode(), a.mtimeNs(), "", false));
        } else {
            skipped.add(path);
        }
    }

    private Content whole(long inode, @Nullable ContentPage first) {
        if (first != null && first.next() == 0) {
            return first.content();
        }
        List<Extent> extents = new ArrayList<>();
        for (long from = 0;;) {
            ContentPage page = contents.namespace().contents().read(contents.mount(), inode, from, 0,
                    Content.MAX_EXTENTS, version);
            extents.addAll(page.content().extents());
            from = page.next();
            if (from == 0) {
                return page.content().withExtents(extents);
            }
        }
    }

    private static String text(byte[] bytes, String place) throws IOException {
        String text = new String(bytes, UTF_8);
        if (!Arrays.equals(text.getBytes(UTF_8), bytes)) {
            throw new IOException("the stored name " + NameEscapes.escape(bytes) + " at ./" + place
                    + " is not valid UTF-8; rename it");
        }
        return text;
    }

    /** Finds the entries that have an ACL, before a pull copies their modes. */
    void findAcls(Transfers.Listener listener) {
        List<String> paths = items.keySet().stream().filter(path -> (details(path).mode() & 0077) != 0).toList();
        for (int done = 0; done < paths.size();) {
            List<Long> inodes = paths.subList(done, Math.min(paths.size(), done + PAGE)).stream()
                    .map(path -> attributes(path).inode()).toList();
            for (List<Xattr> xattrs : contents.namespace().batchListXattrs(contents.mount(), inodes, version)) {
                if (hasAcl(xattrs)) {
                    restrictToOwner(paths.get(done), listener);
                }
                done++;
            }
        }
    }

    static boolean hasAcl(List<Xattr> xattrs) {
        return xattrs.stream().anyMatch(xattr -> xattr.name().equals(PosixAcl.ACCESS));
    }

    private Stat stat(String path) {
        return Objects.requireNonNull(entries.get(path));
    }

    Attributes attributes(String path) {
        return stat(path).entry().attributes();
    }

    Content content(String path) {
        return Objects.requireNonNull(stat(path).content()).content();
    }

    /** Returns whether a snapshot keeps the bytes of a file. It keeps only the address of an imported one. */
    boolean ownsBytes(String path) {
        return content(path).kind() == Content.Kind.EXTENTS || content(path).kind() == Content.Kind.INLINE;
    }

    @Override
    InputStream open(String path) throws IOException {
        return contents.read(stat(path));
    }

    @Override
    boolean hasListedStamp(String path) {
        return true;
    }

    @Override
    IOException mismatch(String path) {
        return new IOException("the stored bytes of " + path
                + " do not match their SHA-256; check the blob store with nokv blobs check");
    }
}
