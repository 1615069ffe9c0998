package io.nokv.fsmeta.exec.lease;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.DirectoryLease;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Both ends of the calls of a {@link LeaseService} between nodes. Thread-safe. */
final class LeaseMessages implements LeaseService {
    private static final int GRANT = 1;
    private static final int RENEW = 2;
    private static final int RECALL = 3;
    /** The index of an action is its code. */
    private static final List<DirectoryLease.Action> ACTIONS = List.of(DirectoryLease.Action.EXTEND,
            DirectoryLease.Action.POLL, DirectoryLease.Action.END);

    private final UnaryOperator<byte[]> leader;

    /** @param leader sends a request to the process that calls {@link #serve} */
    LeaseMessages(UnaryOperator<byte[]> leader) {
        this.leader = leader;
    }

    private ByteReader call(ByteWriter request) {
        return new ByteReader(leader.apply(request.finish()));
    }

    @Override
    public int grant(Grant request) {
        ByteWriter out = request.caller().write(new ByteWriter().u8(GRANT).varint(request.mount()));
        write(out, request.lease()).varint(request.path().size());
        request.path().forEach(out::varint);
        return call(out.u64(request.pathVersion())).varint(Integer.MAX_VALUE);
    }

    private static Grant readGrant(ByteReader in) {
        long mount = in.varint();
        Caller caller = Caller.read(in);
        DirectoryLease lease = readLease(in);
        List<Long> path = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            path.add(in.varint());
        }
        return new Grant(mount, caller, lease, path, in.u64());
    }

    @Override
    public DirectoryLease.Status renew(long mount, long owner, DirectoryLease.Renewal renewal) {
        ByteWriter out = new ByteWriter().u8(RENEW).varint(mount).varint(owner).varint(renewal.holder())
                .varint(ACTIONS.indexOf(renewal.action()));
        ByteReader in = call(write(out, renewal.released()).varint(renewal.waitMillis()));
        return new DirectoryLease.Status(in.varint(), in.varint(), readLeases(in));
    }

    private static DirectoryLease.Renewal readRenewal(ByteReader in) {
        return new DirectoryLease.Renewal(in.varint(), ACTIONS.get(in.varint(ACTIONS.size() - 1)), readLeases(in),
                in.varint((int) DirectoryLease.TERM_MILLIS));
    }

    @Override
    public void recall(Footprint commit, long retryNanos) {
        var _ = call(new ByteWriter().u8(RECALL).bytes(commit.encode()).varint(retryNanos));
    }

    /** Runs a request, and returns its response. */
    static byte[] serve(LeaseService service, byte[] request) {
        ByteReader in = new ByteReader(request);
        ByteWriter out = new ByteWriter();
        int kind = in.u8();
        switch (kind) {
            case GRANT -> out.varint(service.grant(readGrant(in)));
            case RENEW -> {
                DirectoryLease.Status status = service.renew(in.varint(), in.varint(), readRenewal(in));
                write(out.varint(status.holder()).varint(status.validNanos()), status.recalled());
            }
            case RECALL -> service.recall(Footprint.decode(in.bytes()), in.varint());
            default -> throw new NokvException(FailureCode.UNSUPPORTED_VERSION,
                    "unknown kind " + kind + " of a request for directory leases; run the same release on all nodes");
        }
        return out.finish();
    }

    private static ByteWriter write(ByteWriter out, DirectoryLease lease) {
        return out.varint(lease.directory()).varint(lease.id());
    }

    private static ByteWriter write(ByteWriter out, List<DirectoryLease> leases) {
        out.varint(leases.size());
        leases.forEach(lease -> write(out, lease));
        return out;
    }

    private static DirectoryLease readLease(ByteReader in) {
        return new DirectoryLease(in.varint(), in.varint());
    }

    private static List<DirectoryLease> readLeases(ByteReader in) {
        List<DirectoryLease> leases = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            leases.add(readLease(in));
        }
        return leases;
    }
}
