package io.nokv.fsmeta.client;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrPage;
import io.nokv.fsmeta.api.XattrValues;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireIndexes;
import io.nokv.fsmeta.grpc.wire.WirePaths;
import io.nokv.fsmeta.grpc.wire.WireTrees;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.proto.fsmeta.v1.BatchReadDirRequest;
import io.nokv.proto.fsmeta.v1.DuRequest;
import io.nokv.proto.fsmeta.v1.GetReadVersionRequest;
import io.nokv.proto.fsmeta.v1.GetXattrRequest;
import io.nokv.proto.fsmeta.v1.ListPathResponse;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The reads and watches of a {@link NamespaceClient}. */
public sealed interface ClientReads extends Namespace permits NamespaceClient {
    private ClientConnection connection() {
        return ((NamespaceClient) this).connection;
    }

    @Override
    default long readVersion() {
        return connection().call(Rpc.GET_READ_VERSION, GetReadVersionRequest.getDefaultInstance()).getVersion();
    }

    @Override
    default Entry lookup(String mount, long parent, FileName name, long version) {
        return WireValues.entry(
                connection()
                        .call(Rpc.LOOKUP, Destination.ofInode(mount, parent),
                                Messages.lookup(mount, parent, name, version))
                        .getEntry());
    }

    default CompletableFuture<Entry> lookupAsync(String mount, long parent, FileName name, long version) {
        return connection().callAsync(Rpc.LOOKUP, Destination.ofInode(mount, parent),
                Messages.lookup(mount, parent, name, version),
                r -> WireValues.entry(r.getEntry()));
    }

    @Override
    default Entry lookupPath(String mount, byte[] path, boolean followLast, long version) {
        return WireValues
                .entry(connection().call(Rpc.LOOKUP_PATH, Destination.ofEntry(mount, path),
                        Messages.lookupPath(mount, path, followLast, version)).getEntry());
    }

    default CompletableFuture<Entry> lookupPathAsync(String mount, byte[] path, boolean followLast, long version) {
        return connection().callAsync(Rpc.LOOKUP_PATH, Destination.ofEntry(mount, path),
                Messages.lookupPath(mount, path, followLast, version),
                r -> WireValues.entry(r.getEntry()));
    }

    @Override
    default Stat stat(String mount, EntryPath path, long version) {
        return stat(mount, path, Set.of(), version);
    }

    @Override
    default Stat stat(String mount, EntryPath path, Set<Stat.Part> parts, long version) {
        return WirePaths
                .stat(connection().call(Rpc.STAT, Destination.ofEntry(mount, path),
                        WirePaths.stat(mount, path, parts, version)));
    }

    @Override
    default Attributes getAttr(String mount, long inode, long version) {
        return WireValues.attributes(
                connection()
                        .call(Rpc.GET_ATTR, Destination.ofInode(mount, inode), Messages.getAttr(mount, inode, version))
                        .getInode());
    }

    default CompletableFuture<Attributes> getAttrAsync(String mount, long inode, long version) {
        return connection().callAsync(Rpc.GET_ATTR, Destination.ofInode(mount, inode),
                Messages.getAttr(mount, inode, version),
                r -> WireValues.attributes(r.getInode()));
    }

    @Override
    default Entry lookupInode(String mount, long inode, long version) {
        return WireValues.entry(
                connection()
                        .call(Rpc.LOOKUP_INODE, Destination.ofInode(mount, inode),
                                Messages.getAttr(mount, inode, version))
                        .getEntry());
    }

    @Override
    default byte[] getXattr(String mount, long inode, XattrName name, long version) {
        return connection().call(Rpc.GET_XATTR, Destination.ofInode(mount, inode),
                GetXattrRequest.newBuilder().setMount(mount).setInode(inode)
                        .setName(WireValues.wrap(name.bytes())).setVersion(version).build())
                .getValue().toByteArray();
    }

    @Override
    default List<Xattr> listXattrs(String mount, long inode, long version) {
        return batchListXattrs(mount, List.of(inode), version).get(0);
    }

    @Override
    default List<List<Xattr>> batchListXattrs(String mount, List<Long> inodes, long version) {
        return Messages.xattrs(connection().call(Rpc.LIST_XATTRS, Messages.listXattrs(mount, inodes, version)));
    }

    @Override
    default List<DirPage> batchReadDir(String mount, List<Long> directories, int limit, long version) {
        return Messages.dirPages(directories,
                connection().call(Rpc.BATCH_READ_DIR, BatchReadDirRequest.newBuilder().setMount(mount)
                        .addAllDirectories(directories).setLimit(limit).setVersion(version).build()));
    }

    @Override
    default TreePage listSubtree(String mount, long directory, TreeRange range, List<XattrName> xattrs, int limit,
            long version) {
        return WireTrees.page(
                connection().call(Rpc.LIST_SUBTREE, WireTrees.list(mount, directory, range, xattrs, limit, version)));
    }

    @Override
    default DiskUsage du(String mount, long directory, long version) {
        return WireValues.usage(connection().call(Rpc.DU,
                DuRequest.newBuilder().setMount(mount).setDirectory(directory).setVersion(version).build()));
    }

    @Override
    default DiskUsage chargedUsage(String mount, long directory, long version) {
        return WireValues.usage(connection().call(Rpc.DU, DuRequest.newBuilder().setMount(mount).setDirectory(directory)
                .setVersion(version).setChargedOnly(true).build()));
    }

    @Override
    default List<Entry> batchLookup(String mount, long parent, List<FileName> names, long version) {
        return BatchReads.lookup(connection(), mount, parent, names, version);
    }

    @Override
    default List<Attributes> batchGetAttr(String mount, List<Long> inodes, long version) {
        return BatchReads.getAttr(connection(), mount, inodes, version);
    }

    @Override
    default NamePage readDir(String mount, long directory, @Nullable FileName after, int limit, long version) {
        return Messages.namePage(connection().call(Rpc.READ_DIR, Destination.ofInode(mount, directory),
                Messages.readDir(mount, directory, after, limit, version)));
    }

    @Override
    default DirPage readDirPlus(String mount, long directory, @Nullable FileName after, int limit, long version) {
        return Messages.dirPage(directory,
                connection().call(Rpc.READ_DIR_PLUS, Destination.ofInode(mount, directory),
                        Messages.readDir(mount, directory, after, limit, version)));
    }

    default CompletableFuture<DirPage> readDirPlusAsync(String mount, long directory, @Nullable FileName after,
            int limit,
            long version) {
        return connection().callAsync(Rpc.READ_DIR_PLUS, Destination.ofInode(mount, directory),
                Messages.readDir(mount, directory, after, limit, version),
                r -> Messages.dirPage(directory, r));
    }

    @Override
    default NamePage readDir(String mount, EntryPath directory, @Nullable FileName after, int limit, long version) {
        return Messages
                .namePage(
                        connection()
                                .call(Rpc.LIST_PATH, Destination.ofListing(mount, directory),
                                        Messages.listPath(directory)
                                                .setReadDir(Messages.readDir(mount, 0, after, limit, version)).build())
                                .getReadDir());
    }

    @Override
    default DirPage readDirPlus(String mount, EntryPath directory, @Nullable FileName after, int limit, long version) {
        ListPathResponse response = connection().call(Rpc.LIST_PATH, Destination.ofListing(mount, directory),
                Messages.listPath(directory).setReadDirPlus(Messages.readDir(mount, 0, after, limit, version)).build());
        return Messages.dirPage(response.getDirectory(), response.getReadDirPlus());
    }

    default CompletableFuture<DirPage> readDirPlusAsync(String mount, EntryPath directory, @Nullable FileName after,
            int limit,
            long version) {
        return connection().callAsync(Rpc.LIST_PATH, Destination.ofListing(mount, directory),
                Messages.listPath(directory).setReadDirPlus(Messages.readDir(mount, 0, after, limit, version)).build(),
                response -> Messages.dirPage(response.getDirectory(), response.getReadDirPlus()));
    }

    @Override
    default TreePage listSubtree(String mount, EntryPath directory, TreeRange range, List<XattrName> xattrs, int limit,
            long version) {
        return WireTrees.page(connection()
                .call(Rpc.LIST_PATH, Destination.ofListing(mount, directory), Messages.listPath(directory)
                        .setListSubtree(WireTrees.list(mount, 0, range, xattrs, limit, version)).build())
                .getListSubtree());
    }

    @Override
    default DiskUsage du(String mount, EntryPath directory, long version) {
        return WireValues
                .usage(connection()
                        .call(Rpc.LIST_PATH, Destination.ofListing(mount, directory), Messages.listPath(directory)
                                .setDu(DuRequest.newBuilder().setMount(mount).setVersion(version)).build())
                        .getDu());
    }

    @Override
    default XattrPage findByXattr(String mount, XattrName attribute, XattrValues values, byte[] after, int limit,
            long version) {
        return WireIndexes.page(attribute,
                connection().call(Rpc.FIND_BY_XATTR,
                        WireIndexes.find(mount, attribute, values, after, limit, version)));
    }

    /** Returns when the server has confirmed the subscription. A watch that loses its server reconnects by itself. If that takes longer than the
     * deadline of a call, the watch fails, and a new one can continue from {@link Watch#cursor}. */
    @Override
    default Watch watch(String mount, long directory, long cursor, int windowEvents) {
        if (windowEvents < 1) { // 0 would mean "the default" to the server
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "watch window must be between 1 and " + Rpc.MAX_WATCH_WINDOW + " events, not " + windowEvents);
        }
        return connection().watch(Messages.watch(mount, directory, cursor).setWindowEvents(windowEvents));
    }

    /** Reconnects by itself, as {@link #watch} does. */
    @Override
    default Watch watchSubtree(String mount, long directory, long cursor) {
        return connection().watch(Messages.watch(mount, directory, cursor).setRecursive(true));
    }

    @Override
    default Watch watchSubtreeWithLabels(String mount, long directory, long cursor) {
        return connection().watch(Messages.watch(mount, directory, cursor).setRecursive(true).setLabels(true));
    }
}
