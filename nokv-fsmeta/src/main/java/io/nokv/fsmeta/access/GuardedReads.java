package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.PrivateEntries;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrPage;
import io.nokv.fsmeta.api.XattrValues;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The reads of entries, and the watches, of a {@link GuardedNamespace}. */
interface GuardedReads extends GuardedCalls {
    @Override
    default long readVersion() {
        rights().requireUser();
        return all().readVersion();
    }

    @Override
    default long safePoint() {
        rights().requireUser();
        return all().safePoint();
    }

    @Override
    default Entry lookup(String mount, long parent, FileName name, long version) {
        return guard().read(mount, version, () -> all().lookup(mount, parent, name, version), part -> {
            part.requireLookup(parent, name);
            // Unlike a view, the namespace checks the permissions of an identity that is sent with the call.
            return all().lookup(mount, parent, name, part.version());
        });
    }

    @Override
    default Entry lookupPath(String mount, byte[] path, boolean followLast, long version) {
        return guard().read(mount, version, () -> all().lookupPath(mount, path, followLast, version),
                part -> part.lookupPath(path, followLast, (_, _) -> true));
    }

    @Override
    default Stat stat(String mount, EntryPath path, long version) {
        return guard().read(mount, version, () -> all().stat(mount, path, version),
                part -> new Stat(part.open(path), part.version()));
    }

    @Override
    default <T> T readByPath(String mount, EntryPath path, long version, Function<Stat, T> read) {
        Stat found = stat(mount, path, version);
        return rights().identity() == null ? read.apply(found) : new ReachedEntry(mount, found).during(read);
    }

    @Override
    default Attributes getAttr(String mount, long inode, long version) {
        return guard().read(mount, version, () -> all().getAttr(mount, inode, version), part -> part.getAttr(inode));
    }

    @Override
    default Entry lookupInode(String mount, long inode, long version) {
        return guard().read(mount, version, () -> all().lookupInode(mount, inode, version), part -> {
            part.require(inode);
            return part.withVisibleName(all().lookupInode(mount, inode, part.version()));
        });
    }

    @Override
    default byte[] getXattr(String mount, long inode, XattrName name, long version) {
        return guard().read(mount, version, () -> all().getXattr(mount, inode, name, version), part -> {
            part.require(inode);
            return rights().asUser(() -> all().getXattr(mount, inode, name, part.version()));
        });
    }

    @Override
    default List<Xattr> listXattrs(String mount, long inode, long version) {
        return guard().read(mount, version, () -> all().listXattrs(mount, inode, version), part -> {
            part.require(inode);
            return all().listXattrs(mount, inode, part.version()).stream()
                    .filter(xattr -> part.mayRead(inode, xattr.name())).toList();
        });
    }

    @Override
    default List<List<Xattr>> batchListXattrs(String mount, List<Long> inodes, long version) {
        return guard().read(mount, version, () -> all().batchListXattrs(mount, inodes, version), part -> {
            part.require(inodes.getFirst());
            List<List<Xattr>> found = all().batchListXattrs(mount, inodes.stream().takeWhile(part::has).toList(),
                    part.version());
            return IntStream.range(0, found.size())
                    .mapToObj(i -> found.get(i).stream().filter(xattr -> part.mayRead(inodes.get(i), xattr.name()))
                            .toList())
                    .toList();
        });
    }

    @Override
    default List<Entry> batchLookup(String mount, long parent, List<FileName> names, long version) {
        return guard().read(mount, version, () -> all().batchLookup(mount, parent, names, version),
                part -> part.searches(parent)
                        ? all().batchLookup(mount, parent, names, part.version())
                        : new ArrayList<>(Collections.nCopies(names.size(), null)));
    }

    @Override
    default List<Attributes> batchGetAttr(String mount, List<Long> inodes, long version) {
        return guard().read(mount, version, () -> all().batchGetAttr(mount, inodes, version),
                part -> part.batchGetAttr(inodes));
    }

    @Override
    default NamePage readDir(String mount, long directory, FileName after, int limit, long version) {
        return guard().read(mount, version, () -> all().readDir(mount, directory, after, limit, version), part -> {
            if (directory == TRASH_INODE) {
                DirPage seen = new SubtreePages(all(), part, mount).trash(after, limit);
                return new NamePage(seen.entries().stream().map(entry -> new NamePage.Item(entry.name(), entry.inode(),
                        entry.attributes().type())).toList(), seen.next(), seen.version());
            }
            part.requireList(directory);
            return all().readDir(mount, directory, after, limit, part.version());
        });
    }

    @Override
    default DirPage readDirPlus(String mount, long directory, FileName after, int limit, long version) {
        return guard().read(mount, version, () -> all().readDirPlus(mount, directory, after, limit, version), part -> {
            if (directory == TRASH_INODE) {
                return new SubtreePages(all(), part, mount).trash(after, limit);
            }
            part.requireList(directory);
            return all().readDirPlus(mount, directory, after, limit, part.version());
        });
    }

    /** Replaces each hidden directory by inode 0, so that it looks like a missing one. */
    @Override
    default List<DirPage> batchReadDir(String mount, List<Long> directories, int limit, long version) {
        return guard().read(mount, version, () -> all().batchReadDir(mount, directories, limit, version),
                part -> all().batchReadDir(mount,
                        directories.stream().map(directory -> part.lists(directory) ? directory : Long.valueOf(0))
                                .toList(),
                        limit, part.version()));
    }

    @Override
    default TreePage listSubtree(String mount, long directory, TreeRange range, List<XattrName> xattrs, int limit,
            long version) {
        return guard().read(mount, version, () -> all().listSubtree(mount, directory, range, xattrs, limit, version),
                part -> {
                    part.require(directory);
                    rights().requireWholeTrees("listing a whole tree");
                    part.requireOpen(directory);
                    return part.privacy == null
                            ? all().listSubtree(mount, directory, range, xattrs, limit, part.version())
                            : part.all.listSubtreeAs(mount, directory, range, xattrs, limit,
                                    part.privacy.login());
                });
    }

    @Override
    default DiskUsage du(String mount, long directory, long version) {
        return guard().read(mount, version, () -> all().du(mount, directory, version), part -> {
            part.requireList(directory);
            return part.showsWholeTrees()
                    ? all().du(mount, directory, part.version())
                    : part.du(directory, () -> {});
        });
    }

    @Override
    default DiskUsage chargedUsage(String mount, long directory, long version) {
        return guard().read(mount, version, () -> all().chargedUsage(mount, directory, version), part -> {
            part.requireList(directory);
            return rights().identity() == null
                    ? all().chargedUsage(mount, directory, part.version())
                    : part.du(directory, () -> {});
        });
    }

    @Override
    default NamespaceView view(long version) {
        rights().requireUser();
        return new GuardedView<>(all().view(version), rights(), rights().closedFilesAt(version));
    }

    @Override
    default XattrPage findByXattr(String mount, XattrName attribute, XattrValues values, byte[] after, int limit,
            long version) {
        return guard().read(mount, version, () -> all().findByXattr(mount, attribute, values, after, limit, version),
                part -> {
                    rights().requireWholeTrees("finding inodes by an attribute");
                    return new SubtreePages(all(), part, mount).findByXattr(attribute, values, after, limit);
                });
    }

    @Override
    default Watch watch(String mount, long directory, long cursor, int windowEvents) {
        Runnable check = () -> guard().read(mount, 0, () -> null, part -> {
            part.requireList(directory);
            return null;
        });
        check.run();
        return new GuardedWatch(all().watch(mount, directory, cursor, windowEvents), all(), rights(), mount, check);
    }

    @Override
    default Watch watchSubtree(String mount, long directory, long cursor) {
        return watchTree(mount, directory, () -> all().watchSubtree(mount, directory, cursor));
    }

    @Override
    default Watch watchSubtreeWithLabels(String mount, long directory, long cursor) {
        return watchTree(mount, directory, () -> all().watchSubtreeWithLabels(mount, directory, cursor));
    }

    private Watch watchTree(String mount, long directory, Supplier<Watch> subscribe) {
        Runnable check = () -> guard().read(mount, 0, () -> null, part -> {
            part.requireList(directory);
            rights().requireWholeTrees("watching a whole tree");
            return null;
        });
        check.run();
        return new GuardedWatch(subscribe.get(), all(), rights(), mount, check);
    }

    @Override
    default PrivateEntries privateEntries(String mount) {
        rights().requireRead(mount);
        return all().privateEntries(mount);
    }

    @Override
    default boolean sharesHistory(String mount) {
        rights().requireRead(mount);
        return all().sharesHistory(mount);
    }

    @Override
    default Predicate<Attributes> closedFiles(String mount, long version, long login) {
        rights().requireRead(mount);
        rights().requireAdministrator("read as another login");
        return all().closedFiles(mount, version, login);
    }
}
