package io.nokv.fsmeta.client;

import com.google.protobuf.ByteString;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.grpc.wire.PackedEntries;
import io.nokv.fsmeta.grpc.wire.WirePaths;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.proto.fsmeta.v1.BatchReadDirResponse;
import io.nokv.proto.fsmeta.v1.EntryInfo;
import io.nokv.proto.fsmeta.v1.GetAttrRequest;
import io.nokv.proto.fsmeta.v1.ListPathRequest;
import io.nokv.proto.fsmeta.v1.ListXattrsRequest;
import io.nokv.proto.fsmeta.v1.ListXattrsResponse;
import io.nokv.proto.fsmeta.v1.LookupPathRequest;
import io.nokv.proto.fsmeta.v1.LookupRequest;
import io.nokv.proto.fsmeta.v1.ReadDirPlusResponse;
import io.nokv.proto.fsmeta.v1.ReadDirRequest;
import io.nokv.proto.fsmeta.v1.ReadDirResponse;
import io.nokv.proto.fsmeta.v1.TransactRequest;
import io.nokv.proto.fsmeta.v1.TransactResponse;
import io.nokv.proto.fsmeta.v1.WatchSubtreeRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Requests and answers that need more than one line. */
final class Messages {
    private Messages() {}

    static LookupRequest lookup(String mount, long parent, FileName name, long version) {
        return LookupRequest.newBuilder().setMount(mount).setParent(parent)
                .setName(WireValues.name(name)).setVersion(version).build();
    }

    static LookupPathRequest lookupPath(String mount, byte[] path, boolean followLast,
            long version) {
        return LookupPathRequest.newBuilder().setMount(mount)
                .setPath(ByteString.copyFrom(path)).setFollowLast(followLast).setVersion(version).build();
    }

    static GetAttrRequest getAttr(String mount, long inode, long version) {
        return GetAttrRequest.newBuilder().setMount(mount).setInode(inode)
                .setVersion(version).build();
    }

    static ReadDirRequest readDir(String mount, long directory, FileName after, int limit,
            long version) {
        return ReadDirRequest.newBuilder().setAcceptsPacked(true).setAcceptsAllFacts(true).setAcceptsSources(true)
                .setAcceptsUnconfirmed(true).setAcceptsLinkCounts(true)
                .setMount(mount)
                .setDirectory(directory)
                .setAfter(WireValues.name(after)).setLimit(limit).setVersion(version).build();
    }

    static ListPathRequest.Builder listPath(EntryPath directory) {
        return ListPathRequest.newBuilder().setPath(WirePaths.path(directory));
    }

    static WatchSubtreeRequest.Builder watch(String mount, long directory, long cursor) {
        return WatchSubtreeRequest.newBuilder().setMount(mount).setDirectory(directory).setCursor(cursor);
    }

    static TransactRequest transact(List<? extends Operation> steps, RequestId id) {
        TransactRequest.Builder out = TransactRequest.newBuilder()
                .setOmitFileEntries(CallContext.current().omitsFileEntries())
                .setRequestId(WireRequests.id(id));
        for (Operation step : steps) {
            out.addSteps(WireRequests.step(step));
        }
        return out.build();
    }

    static List<MutationResult> results(TransactResponse response) {
        return response.getResultsList().stream().map(WireValues::result).toList();
    }

    static NamePage namePage(ReadDirResponse response) {
        return new NamePage(response.getItemsList().stream().map(WireValues::item).toList(),
                WireValues.nameOrNull(response.getNext()), response.getVersion());
    }

    static DirPage dirPage(long directory, ReadDirPlusResponse response) {
        return dirPage(directory, response, response.getVersion());
    }

    static ListXattrsRequest listXattrs(String mount, List<Long> inodes, long version) {
        return ListXattrsRequest.newBuilder().setMount(mount).setInode(inodes.get(0)).setVersion(version)
                .addAllFurtherInodes(inodes.subList(1, inodes.size())).build();
    }

    static List<List<Xattr>> xattrs(ListXattrsResponse response) {
        return Stream
                .concat(Stream.of(response.getXattrsList()),
                        response.getFurtherList().stream().map(ListXattrsResponse.Further::getXattrsList))
                .map(some -> some.stream().map(WireValues::xattr).toList()).toList();
    }

    static List<DirPage> dirPages(List<Long> directories, BatchReadDirResponse response) {
        List<DirPage> pages = new ArrayList<>(response.getAnswersCount());
        for (BatchReadDirResponse.Found found : response.getAnswersList()) {
            pages.add(found.hasPage()
                    ? dirPage(directories.get(pages.size()), found.getPage(), response.getVersion())
                    : null);
        }
        return pages;
    }

    private static DirPage dirPage(long directory, ReadDirPlusResponse response, long version) {
        List<Entry> entries = PackedEntries.decode(directory, response);
        for (EntryInfo entry : response.getEntriesList()) {
            entries.add(WireValues.pageEntry(directory, entry));
        }
        return new DirPage(entries, WireValues.nameOrNull(response.getNext()), version);
    }
}
