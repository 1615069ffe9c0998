package io.nokv.fsmeta.grpc.wire;

import com.google.protobuf.ByteString;
import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.proto.fsmeta.v1.DirectoryLeaseId;
import io.nokv.proto.fsmeta.v1.LeaseDirectoryRequest;
import io.nokv.proto.fsmeta.v1.LeaseDirectoryResponse;
import io.nokv.proto.fsmeta.v1.LeasedEntry;
import io.nokv.proto.fsmeta.v1.RenewDirectoryLeasesRequest;
import io.nokv.proto.fsmeta.v1.RenewDirectoryLeasesResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The conversions between the values of {@link DirectoryLease} and their messages. */
public final class WireDirectoryLeases {
    private WireDirectoryLeases() {}

    public static LeaseDirectoryRequest request(String mount, DirectoryLease.Request request) {
        return LeaseDirectoryRequest.newBuilder().setMount(mount).setHolder(request.holder())
                .setLease(id(request.lease())).setName(name(request.name())).setAfter(name(request.after()))
                .setLimit(request.limit()).build();
    }

    public static DirectoryLease.Request request(LeaseDirectoryRequest q) {
        return new DirectoryLease.Request(q.getHolder(), lease(q.getLease()), WireValues.nameOrNull(q.getName()),
                WireValues.nameOrNull(q.getAfter()), q.getLimit());
    }

    public static LeaseDirectoryResponse page(DirectoryLease.Page page) {
        LeaseDirectoryResponse.Builder out = LeaseDirectoryResponse.newBuilder().setRetryMs(page.retryMillis())
                .setDirectory(item(page.directory())).setComplete(page.isComplete());
        page.entries().forEach(item -> out.addEntries(item(item)));
        DirectoryLease.Item named = page.named();
        return named == null ? out.build() : out.setNamed(item(named)).build();
    }

    public static DirectoryLease.Page page(LeaseDirectoryResponse r) {
        return new DirectoryLease.Page(r.getRetryMs(), item(r.getDirectory()), r.hasNamed() ? item(r.getNamed()) : null,
                r.getEntriesList().stream().map(WireDirectoryLeases::item).toList(), r.getComplete());
    }

    public static RenewDirectoryLeasesRequest renewal(String mount, DirectoryLease.Renewal renewal) {
        return RenewDirectoryLeasesRequest.newBuilder().setMount(mount).setHolder(renewal.holder())
                .setAction(switch (renewal.action()) {
                    case EXTEND -> RenewDirectoryLeasesRequest.Action.ACTION_EXTEND;
                    case POLL -> RenewDirectoryLeasesRequest.Action.ACTION_POLL;
                    case END -> RenewDirectoryLeasesRequest.Action.ACTION_END;
                }).addAllReleased(renewal.released().stream().map(WireDirectoryLeases::id).toList())
                .setWaitMs(renewal.waitMillis()).build();
    }

    public static DirectoryLease.Renewal renewal(RenewDirectoryLeasesRequest q) {
        return new DirectoryLease.Renewal(q.getHolder(), switch (q.getAction()) {
            case ACTION_EXTEND -> DirectoryLease.Action.EXTEND;
            case ACTION_POLL -> DirectoryLease.Action.POLL;
            case ACTION_END -> DirectoryLease.Action.END;
            case UNRECOGNIZED -> throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "unknown action " + q.getActionValue() + " in a renewal of directory leases");
        }, q.getReleasedList().stream().map(WireDirectoryLeases::lease).toList(), q.getWaitMs());
    }

    public static RenewDirectoryLeasesResponse status(DirectoryLease.Status status) {
        return RenewDirectoryLeasesResponse.newBuilder().setHolder(status.holder()).setValidNs(status.validNanos())
                .addAllRecalled(status.recalled().stream().map(WireDirectoryLeases::id).toList()).build();
    }

    public static DirectoryLease.Status status(RenewDirectoryLeasesResponse r) {
        return new DirectoryLease.Status(r.getHolder(), r.getValidNs(),
                r.getRecalledList().stream().map(WireDirectoryLeases::lease).toList());
    }

    private static ByteString name(@Nullable FileName name) {
        return name == null ? ByteString.EMPTY : WireValues.name(name);
    }

    private static DirectoryLeaseId id(DirectoryLease lease) {
        return DirectoryLeaseId.newBuilder().setDirectory(lease.directory()).setId(lease.id()).build();
    }

    private static DirectoryLease lease(DirectoryLeaseId id) {
        return new DirectoryLease(id.getDirectory(), id.getId());
    }

    private static LeasedEntry item(DirectoryLease.Item item) {
        LeasedEntry.Builder out = LeasedEntry.newBuilder().setEntry(WireValues.entry(item.entry()))
                .setCovered(item.isCovered());
        List<Xattr> xattrs = item.xattrs();
        if (xattrs != null) {
            out.setHasXattrs(true);
            xattrs.forEach(xattr -> out.addXattrs(WireValues.xattr(xattr)));
        }
        return out.build();
    }

    private static DirectoryLease.Item item(LeasedEntry item) {
        return new DirectoryLease.Item(WireValues.entry(item.getEntry()), item.getCovered(),
                item.getHasXattrs() ? item.getXattrsList().stream().map(WireValues::xattr).toList() : null);
    }
}
