package io.nokv.fsmeta.grpc;

import com.google.protobuf.ByteString;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.grpc.wire.PackedEntries;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.fsmeta.grpc.wire.WireTrees;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.proto.fsmeta.v1.BatchGetAttrRequest;
import io.nokv.proto.fsmeta.v1.BatchGetAttrResponse;
import io.nokv.proto.fsmeta.v1.BatchLookupRequest;
import io.nokv.proto.fsmeta.v1.BatchLookupResponse;
import io.nokv.proto.fsmeta.v1.BatchReadDirRequest;
import io.nokv.proto.fsmeta.v1.BatchReadDirResponse;
import io.nokv.proto.fsmeta.v1.DuRequest;
import io.nokv.proto.fsmeta.v1.DuResponse;
import io.nokv.proto.fsmeta.v1.EntryInfo;
import io.nokv.proto.fsmeta.v1.GetAttrRequest;
import io.nokv.proto.fsmeta.v1.GetAttrResponse;
import io.nokv.proto.fsmeta.v1.GetReadVersionRequest;
import io.nokv.proto.fsmeta.v1.GetReadVersionResponse;
import io.nokv.proto.fsmeta.v1.GetXattrRequest;
import io.nokv.proto.fsmeta.v1.GetXattrResponse;
import io.nokv.proto.fsmeta.v1.ListSubtreeRequest;
import io.nokv.proto.fsmeta.v1.ListSubtreeResponse;
import io.nokv.proto.fsmeta.v1.ListXattrsRequest;
import io.nokv.proto.fsmeta.v1.ListXattrsResponse;
import io.nokv.proto.fsmeta.v1.LookupPathRequest;
import io.nokv.proto.fsmeta.v1.LookupRequest;
import io.nokv.proto.fsmeta.v1.LookupResponse;
import io.nokv.proto.fsmeta.v1.NameInfo;
import io.nokv.proto.fsmeta.v1.ReadDirPlusResponse;
import io.nokv.proto.fsmeta.v1.ReadDirRequest;
import io.nokv.proto.fsmeta.v1.ReadDirResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The reads. Long ones ask the namespace for some rows at a time, all at one version, and stop when the answer is large
 * enough: neither a page nor a batch holds more than one such piece beyond its answer in memory.
 */
final class ReadCalls {
    /** Entries of a directory fetched at a time. */
    static final int PAGE_PIECE = 2_048;

    /** Names or inodes of a batch fetched at a time; this many always fit an answer. */
    static final int BATCH_PIECE = 256;

    /** Tag and length before each embedded message, at most. */
    private static final int FRAME_BYTES = 4;

    private final Namespace namespace;
    private final int maxPageBytes;

    ReadCalls(Namespace namespace, int maxPageBytes) {
        this.namespace = namespace;
        this.maxPageBytes = maxPageBytes;
    }

    void bindTo(Binder binder) {
        binder.bind(Rpc.GET_READ_VERSION, this::readVersion);
        binder.bind(Rpc.LOOKUP, this::lookup);
        binder.bind(Rpc.LOOKUP_PATH, this::lookupPath);
        binder.bind(Rpc.LOOKUP_INODE, this::lookupInode);
        binder.bind(Rpc.GET_ATTR, this::getAttr);
        binder.bind(Rpc.GET_XATTR, this::getXattr);
        binder.bind(Rpc.LIST_XATTRS, this::listXattrs);
        binder.bind(Rpc.READ_DIR, this::readDir);
        binder.bind(Rpc.READ_DIR_PLUS, this::readDirPlus);
        binder.bind(Rpc.BATCH_LOOKUP, this::batchLookup);
        binder.bind(Rpc.BATCH_GET_ATTR, this::batchGetAttr);
        binder.bind(Rpc.BATCH_READ_DIR, this::batchReadDir);
        binder.bind(Rpc.LIST_SUBTREE, this::listSubtree);
        binder.bind(Rpc.DU, this::du);
    }

    GetReadVersionResponse readVersion(GetReadVersionRequest request) {
        return GetReadVersionResponse.newBuilder().setVersion(namespace.readVersion()).build();
    }

    LookupResponse lookup(LookupRequest q) {
        Entry entry = namespace.lookup(WireRequests.mount(q.getMount()), q.getParent(), WireRequests.name(q.getName()),
                q.getVersion());
        return LookupResponse.newBuilder().setEntry(WireValues.entry(entry)).build();
    }

    LookupResponse lookupPath(LookupPathRequest q) {
        Entry entry = namespace.lookupPath(WireRequests.mount(q.getMount()), q.getPath().toByteArray(),
                q.getFollowLast(), q.getVersion());
        return LookupResponse.newBuilder().setEntry(WireValues.entry(entry)).build();
    }

    LookupResponse lookupInode(GetAttrRequest q) {
        return LookupResponse.newBuilder().setEntry(WireValues
                .entry(namespace.lookupInode(WireRequests.mount(q.getMount()), q.getInode(), q.getVersion()))).build();
    }

    GetAttrResponse getAttr(GetAttrRequest q) {
        Attributes attributes = namespace.getAttr(WireRequests.mount(q.getMount()), q.getInode(), q.getVersion());
        return GetAttrResponse.newBuilder().setInode(WireValues.inode(attributes)).build();
    }

    GetXattrResponse getXattr(GetXattrRequest q) {
        byte[] value = namespace.getXattr(WireRequests.mount(q.getMount()), q.getInode(),
                WireRequests.xattrName(q.getName()), q.getVersion());
        return GetXattrResponse.newBuilder().setValue(WireValues.wrap(value)).build();
    }

    ListXattrsResponse listXattrs(ListXattrsRequest q) {
        ListXattrsResponse.Builder out = ListXattrsResponse.newBuilder();
        String mount = WireRequests.mount(q.getMount());
        List<List<Xattr>> all = q.getFurtherInodesCount() == 0
                ? List.of(namespace.listXattrs(mount, q.getInode(), q.getVersion()))
                : namespace.batchListXattrs(mount,
                        Stream.concat(Stream.of(q.getInode()), q.getFurtherInodesList().stream()).toList(),
                        q.getVersion());
        all.getFirst().forEach(xattr -> out.addXattrs(WireValues.xattr(xattr)));
        all.stream().skip(1)
                .forEach(some -> out.addFurtherBuilder().addAllXattrs(some.stream().map(WireValues::xattr).toList()));
        return out.build();
    }

    DuResponse du(DuRequest q) {
        String mount = WireRequests.mount(q.getMount());
        return WireValues.usage(q.getChargedOnly()
                ? namespace.chargedUsage(mount, q.getDirectory(), q.getVersion())
                : namespace.du(mount, q.getDirectory(), q.getVersion()));
    }

    ReadDirResponse readDir(ReadDirRequest q) {
        if (q.getWithContent()) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "ReadDir does not support the field `with_content`; use ReadDirPlus");
        }
        ReadDirResponse.Builder out = ReadDirResponse.newBuilder();
        String mount = WireRequests.mount(q.getMount());
        int left = pageLimit(q.getLimit());
        FileName after = WireValues.nameOrNull(q.getAfter());
        long version = q.getVersion();
        int bytes = 0;
        while (true) {
            NamePage page = namespace.readDir(mount, q.getDirectory(), after, Math.min(left, PAGE_PIECE), version);
            version = page.version();
            out.setVersion(version);
            for (NamePage.Item item : page.items()) {
                NameInfo info = WireValues.item(item);
                int size = info.getSerializedSize() + FRAME_BYTES;
                if (bytes > 0 && bytes + size > maxPageBytes) {
                    return out.setNext(WireValues.name(after)).build();
                }
                bytes += size;
                out.addItems(info);
                after = item.name();
            }
            left -= page.items().size();
            after = page.next();
            if (after == null || left <= 0) {
                return out.setNext(WireValues.name(after)).build();
            }
        }
    }

    ReadDirPlusResponse readDirPlus(ReadDirRequest q) {
        if (q.getWithContent()) {
            return new ContentCalls(namespace, maxPageBytes).readDirPlus(q);
        }
        ReadDirPlusResponse.Builder out = ReadDirPlusResponse.newBuilder();
        if (q.getAcceptsPacked()) {
            PackedEntries packed = new PackedEntries().withAllFacts(q.getAcceptsAllFacts())
                    .withSources(q.getAcceptsSources()).withUnconfirmed(q.getAcceptsUnconfirmed())
                    .withLinkCounts(q.getAcceptsLinkCounts());
            readEntries(q, out, entry -> packed.add(entry, maxPageBytes));
            return packed.finish(out).build();
        }
        int[] bytes = {0};
        readEntries(q, out, entry -> {
            EntryInfo info = WireValues.pageEntry(entry);
            bytes[0] += info.getSerializedSize() + FRAME_BYTES;
            boolean fits = out.getEntriesCount() == 0 || bytes[0] <= maxPageBytes;
            if (fits) {
                out.addEntries(info);
            }
            return fits;
        });
        return out.build();
    }

    /** Passes the entries of a page to {@code add} until it returns false, and sets the page's version and continuation. */
    private void readEntries(ReadDirRequest q, ReadDirPlusResponse.Builder out, Predicate<Entry> add) {
        String mount = WireRequests.mount(q.getMount());
        int left = pageLimit(q.getLimit());
        FileName after = WireValues.nameOrNull(q.getAfter());
        long version = q.getVersion();
        while (true) {
            DirPage page = namespace.readDirPlus(mount, q.getDirectory(), after, Math.min(left, PAGE_PIECE), version);
            version = page.version();
            out.setVersion(version);
            for (Entry entry : page.entries()) {
                if (!add.test(entry)) {
                    out.setNext(WireValues.name(after));
                    return;
                }
                after = entry.name();
            }
            left -= page.entries().size();
            after = page.next();
            if (after == null || left <= 0) {
                out.setNext(WireValues.name(after));
                return;
            }
        }
    }

    BatchReadDirResponse batchReadDir(BatchReadDirRequest q) {
        batchLimit(Rpc.BATCH_READ_DIR, q.getDirectoriesCount());
        // At least one directory is answered, so fewer entries than asked for are no lack.
        int limit = Math.min(pageLimit(q.getLimit()), PAGE_PIECE);
        long version = q.getVersion() == 0 ? namespace.readVersion() : q.getVersion();
        BatchReadDirResponse.Builder out = BatchReadDirResponse.newBuilder().setVersion(version);
        int bytes = 0;
        for (DirPage page : namespace.batchReadDir(WireRequests.mount(q.getMount()), q.getDirectoriesList(), limit,
                version)) {
            // A page that is begun has an entry at least, unless there is none.
            if (out.getAnswersCount() > 0 && bytes + 2 * FRAME_BYTES > maxPageBytes) {
                break;
            }
            bytes += 2 * FRAME_BYTES;
            BatchReadDirResponse.Found.Builder found = out.addAnswersBuilder();
            if (page != null) {
                ReadDirPlusResponse.Builder answer = found.getPageBuilder().setNext(WireValues.name(page.next()));
                for (Entry entry : page.entries()) {
                    EntryInfo info = WireValues.pageEntry(entry);
                    if (bytes > maxPageBytes && answer.getEntriesCount() > 0) {
                        answer.setNext(answer.getEntries(answer.getEntriesCount() - 1).getName());
                        break;
                    }
                    bytes += info.getSerializedSize() + FRAME_BYTES;
                    answer.addEntries(info);
                }
            }
        }
        return out.build();
    }

    ListSubtreeResponse listSubtree(ListSubtreeRequest q) {
        ListSubtreeResponse.Builder out = ListSubtreeResponse.newBuilder();
        TreePage page = namespace.listSubtree(WireRequests.mount(q.getMount()), q.getDirectory(),
                WireTrees.range(q), q.getXattrsList().stream().map(WireRequests::xattrName).toList(),
                pageLimit(q.getLimit()), q.getVersion());
        out.setVersion(page.version());
        int bytes = 0;
        for (TreePage.Item item : page.items()) {
            ListSubtreeResponse.Item info = WireTrees.item(item);
            int size = info.getSerializedSize() + FRAME_BYTES;
            if (bytes > 0 && bytes + size > maxPageBytes) {
                return out.setNext(WireValues.wrap(item.key())).build();
            }
            bytes += size;
            out.addItems(info);
        }
        return page.next() == null ? out.build() : out.setNext(WireValues.wrap(page.next())).build();
    }

    BatchLookupResponse batchLookup(BatchLookupRequest q) {
        String mount = WireRequests.mount(q.getMount());
        int count = q.getNamesCount();
        batchLimit(Rpc.BATCH_LOOKUP, count);
        List<FileName> names = new ArrayList<>(count);
        for (ByteString name : q.getNamesList()) {
            names.add(WireRequests.name(name));
        }
        long version = batchVersion(q.getVersion(), count);
        BatchLookupResponse.Builder out = BatchLookupResponse.newBuilder();
        int bytes = 0;
        for (int from = 0; from < count; from += BATCH_PIECE) {
            if (bytes > maxPageBytes) {
                return out.setVersion(version).build();
            }
            List<FileName> piece = names.subList(from, Math.min(from + BATCH_PIECE, count));
            for (Entry entry : namespace.batchLookup(mount, q.getParent(), piece, version)) {
                if (entry == null) {
                    out.addAnswers(BatchLookupResponse.Found.getDefaultInstance());
                    bytes += FRAME_BYTES;
                } else {
                    EntryInfo info = EntryInfo.newBuilder().setInode(WireValues.inode(entry.attributes())).build();
                    out.addAnswers(BatchLookupResponse.Found.newBuilder().setEntry(info));
                    bytes += info.getSerializedSize() + 2 * FRAME_BYTES;
                }
            }
        }
        return out.build();
    }

    BatchGetAttrResponse batchGetAttr(BatchGetAttrRequest q) {
        String mount = WireRequests.mount(q.getMount());
        int count = q.getInodesCount();
        batchLimit(Rpc.BATCH_GET_ATTR, count);
        long version = batchVersion(q.getVersion(), count);
        BatchGetAttrResponse.Builder out = BatchGetAttrResponse.newBuilder();
        int bytes = 0;
        for (int from = 0; from < count; from += BATCH_PIECE) {
            if (bytes > maxPageBytes) {
                return out.setVersion(version).build();
            }
            List<Long> piece = q.getInodesList().subList(from, Math.min(from + BATCH_PIECE, count));
            for (Attributes attributes : namespace.batchGetAttr(mount, piece, version)) {
                BatchGetAttrResponse.Found.Builder found = out.addAnswersBuilder();
                if (attributes != null) {
                    found.setInode(WireValues.inode(attributes));
                    bytes += found.getInode().getSerializedSize();
                }
                bytes += 2 * FRAME_BYTES;
            }
        }
        return out.build();
    }

    /** A batch that may be answered in pieces is read at one version. */
    private long batchVersion(long asked, int count) {
        return asked == 0 && count > BATCH_PIECE ? namespace.readVersion() : asked;
    }

    /** The wire's number is unsigned: what does not fit an int is negative here. */
    static int pageLimit(int limit) {
        if (limit < 1 || limit > Namespace.MAX_PAGE) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "the page limit must be between 1 and "
                    + Namespace.MAX_PAGE + ", not " + Integer.toUnsignedString(limit));
        }
        return limit;
    }

    private static void batchLimit(Rpc<?, ?> rpc, int count) {
        if (count > rpc.maxItems()) {
            throw new NamespaceException(Reason.TOO_LARGE,
                    rpc.name() + " accepts at most " + rpc.maxItems() + " items per call, not " + count);
        }
    }
}
