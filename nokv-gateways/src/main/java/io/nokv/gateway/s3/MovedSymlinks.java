package io.nokv.gateway.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The check that the relative symlinks in a prefix lead to the same entries after it gets another parent. For example, {@code tmp/1/c -> ../c} would
 * give the bytes of {@code done/c} as {@code done/1/c}. Paths are lists of names, with one character for each byte.
 */
final class MovedSymlinks {
    private final Objects user;
    private final EntryPath source;
    private final List<String> from;
    private final List<String> to;

    MovedSymlinks(Objects user, EntryPath source, EntryPath target) {
        this.user = user;
        this.source = source;
        this.from = resolve(List.of(), source.bytes());
        this.to = resolve(List.of(), target.bytes());
    }

    /** Returns whether the move would redirect a symlink that the user can follow. The gateway lists the prefix, because a user with a uid cannot. */
    boolean anyIsRedirected(Objects gateway) {
        long directory = parent(from).equals(parent(to)) ? 0 : user.directory(source, 0);
        long version = 0;
        for (byte[] next = directory == 0 ? null : new byte[0]; next != null;) {
            TreePage page;
            try {
                page = gateway.namespace.listSubtree(gateway.mount, directory, TreeRange.ALL.from(next), List.of(),
                        Listing.MOST_KEYS, version);
            } catch (NamespaceException e) {
                throw e.reason() == Reason.NOT_FOUND ? Objects.keepsChanging() : e;
            }
            if (page.items().stream().anyMatch(item -> isRedirected(item, page.version()))) {
                return true;
            }
            version = page.version();
            next = page.next();
        }
        return false;
    }

    private boolean isRedirected(TreePage.Item item, long version) {
        Attributes link = item.entry().attributes();
        if (link.type() != FileType.SYMLINK || link.target()[0] == '/') {
            return false;
        }
        List<String> before = resolve(parent(resolve(from, item.key())), link.target());
        List<String> after = resolve(parent(resolve(to, item.key())), link.target());
        if (Collections.indexOfSubList(after, to) == 0) {
            // That entry is moved too, so it still has its old path.
            after.subList(0, to.size()).clear();
            after.addAll(0, from);
        }
        long target = before.equals(after) ? 0 : inode(before, version);
        return target != 0 && target != inode(after, version);
    }

    /** Returns 0 if the path leads to no entry. */
    private long inode(List<String> names, long version) {
        try {
            EntryPath path = EntryPath.of(("/" + String.join("/", names)).getBytes(ISO_8859_1));
            return user.namespace.stat(user.mount, path.with(EntryPath.Symlinks.ALL), version).entry().inode();
        } catch (NamespaceException e) {
            return switch (e.reason()) {
                case NOT_FOUND, NOT_A_DIRECTORY, TOO_MANY_SYMLINKS, NAME_TOO_LONG, PATH_TOO_LONG, PERMISSION_DENIED ->
                    0;
                default -> throw e;
            };
        }
    }

    private static List<String> parent(List<String> path) {
        return path.subList(0, path.size() - 1);
    }

    private static List<String> resolve(List<String> directory, byte[] relative) {
        List<String> names = new ArrayList<>(directory);
        for (String name : new String(relative, ISO_8859_1).split("/", -1)) {
            if (name.equals("..") && !names.isEmpty()) {
                names.removeLast();
            } else if (!List.of("", ".", "..").contains(name)) {
                names.add(name);
            }
        }
        return names;
    }
}
