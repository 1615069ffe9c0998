package io.nokv.fsmeta.exec.lock;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.RowLockRequest.Mode;
import io.nokv.fsmeta.api.RowLockRequest.Outcome;
import io.nokv.fsmeta.api.RowLockRequest.Policy;
import io.nokv.fsmeta.txn.Span;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Both ends of the calls to the lock table of another node. A request starts with the number of its call. Thread-safe. */
final class LockMessages implements LockService {
    private static final int ACQUIRE = 1;
    private static final int RECLAIM = 2;
    private static final int RELEASE = 3;
    private static final int RELEASE_ALL = 4;
    private static final int RENEW = 5;
    // Only a cluster uses the following calls.
    private static final int AWAIT_FREE = 6;
    private static final int BLOCKERS = 7;
    private static final int USAGE = 8;
    private static final int REPORT_WAIT = 9;
    /** The call of {@link LockBatchMessages}. */
    static final int BATCH = 10;

    // The positions in these lists are the codes in messages.
    private static final List<Mode> MODES = List.of(Mode.SHARE, Mode.WRITE, Mode.EXCLUSIVE);
    private static final List<Policy> POLICIES = List.of(Policy.WAIT, Policy.NOWAIT, Policy.SKIP);
    private static final List<Outcome> OUTCOMES = List.of(Outcome.LOCKED, Outcome.CHANGED, Outcome.BUSY,
            Outcome.DEADLOCK);

    private static final List<LockLeader.Usage> USAGES = List.of(LockLeader.Usage.values());

    private final UnaryOperator<byte[]> leader;

    LockMessages(UnaryOperator<byte[]> leader) {
        this.leader = leader;
    }

    /** Runs an encoded call, and returns the encoded result. */
    static byte[] serve(LockService service, byte[] request) {
        ByteReader in = new ByteReader(request);
        ByteWriter out = new ByteWriter();
        int call = in.u8();
        switch (call) {
            case ACQUIRE -> writeOutcomes(out, service.acquire(request(in)));
            case AWAIT_FREE -> writeOutcomes(out, tableOf(service).acquire(request(in), false));
            case BLOCKERS -> write(out, tableOf(service).blockers(in.u64(), locks(in).getFirst()));
            case USAGE -> out.varint(USAGES.indexOf(((LockLeader) service).usage(in.u8() == 1)));
            case REPORT_WAIT -> out.u8(((LockLeader) service).waits().report(LockIds.sessionOf(in.u64()),
                    locks(in).getFirst(), list(in, ByteReader::u64)) ? 1 : 0);
            case RECLAIM -> out.u8(service.reclaim(in.u64(), locks(in)) ? 1 : 0);
            case RELEASE -> service.release(in.u64(), locks(in));
            case RELEASE_ALL -> service.releaseAll(in.u64(), in.u64());
            case RENEW -> {
                Map<Long, Integer> held = new HashMap<>();
                for (int left = in.varint(in.remaining()); left > 0; left--) {
                    held.put(in.u64(), in.varint(Integer.MAX_VALUE));
                }
                write(out, service.renew(held));
            }
            default -> throw NokvException.invalid("another node sent a row lock request of unknown type " + call
                    + "; check that all nodes run the same release");
        }
        return out.finish();
    }

    private static LockTable tableOf(LockService service) {
        return service instanceof LockLeader root ? root.table() : (LockTable) service;
    }

    static Request request(ByteReader in) {
        return new Request(in.u64(), in.u64(), in.varint(), list(in, ByteReader::u64), code(in, MODES),
                code(in, POLICIES), in.varint(Integer.MAX_VALUE));
    }

    static void writeOutcomes(ByteWriter out, List<Outcome> outcomes) {
        out.varint(outcomes.size());
        outcomes.forEach(outcome -> out.varint(OUTCOMES.indexOf(outcome)));
    }

    /** Returns whether an encoded call only releases locks. Its response is empty. */
    static boolean isRelease(byte[] request) {
        return request[0] == RELEASE || request[0] == RELEASE_ALL;
    }

    static byte[] encode(Span keys) {
        return new ByteWriter().bytes(keys.from()).bytes(keys.to()).finish();
    }

    static Span decodeSpan(byte[] request) {
        ByteReader in = new ByteReader(request);
        return new Span(in.bytes(), in.bytes());
    }

    static byte[] encodeHeld(Map<Long, List<Lock>> held) {
        ByteWriter out = new ByteWriter().varint(held.size());
        held.forEach((owner, locks) -> write(out, owner, locks));
        return out.finish();
    }

    static Map<Long, List<Lock>> decodeHeld(byte[] response) {
        ByteReader in = new ByteReader(response);
        Map<Long, List<Lock>> held = new LinkedHashMap<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            held.put(in.u64(), locks(in));
        }
        return held;
    }

    /** See {@link LockTable#blockers}. */
    List<Long> blockers(long owner, Lock lock) {
        return list(send(BLOCKERS, owner, List.of(lock)), ByteReader::u64);
    }

    /** See {@link LockLeader#usage}. */
    LockLeader.Usage usage(boolean isExplicit) {
        return code(send(new ByteWriter().u8(USAGE).u8(isExplicit ? 1 : 0)), USAGES);
    }

    /** See {@link WaitGraph#report}. */
    boolean reportWait(long owner, Lock lock, List<Long> holders) {
        ByteWriter out = write(new ByteWriter().u8(REPORT_WAIT), owner, List.of(lock));
        write(out, holders);
        return send(out).u8() == 1;
    }

    /** As {@link #acquire}, but takes no lock. */
    List<Outcome> awaitFree(Request request) {
        return send(AWAIT_FREE, request);
    }

    @Override
    public List<Outcome> acquire(Request request) {
        return send(ACQUIRE, request);
    }

    private List<Outcome> send(int call, Request request) {
        return outcomes(send(write(new ByteWriter().u8(call), request)));
    }

    static List<Outcome> outcomes(ByteReader in) {
        return list(in, each -> code(each, OUTCOMES));
    }

    static ByteWriter write(ByteWriter out, Request request) {
        out.u64(request.owner()).u64(request.version()).varint(request.mount());
        write(out, request.inodes());
        return out.varint(MODES.indexOf(request.mode())).varint(POLICIES.indexOf(request.policy()))
                .varint(request.wanted());
    }

    @Override
    public boolean reclaim(long owner, List<Lock> locks) {
        return send(RECLAIM, owner, locks).u8() == 1;
    }

    @Override
    public void release(long owner, List<Lock> locks) {
        send(RELEASE, owner, locks);
    }

    @Override
    public void releaseAll(long owner, long commitVersion) {
        send(new ByteWriter().u8(RELEASE_ALL).u64(owner).u64(commitVersion));
    }

    @Override
    public List<Long> renew(Map<Long, Integer> held) {
        ByteWriter out = new ByteWriter().u8(RENEW).varint(held.size());
        held.forEach((owner, count) -> out.u64(owner).varint(count));
        return list(send(out), ByteReader::u64);
    }

    private ByteReader send(int call, long owner, List<Lock> locks) {
        return send(write(new ByteWriter().u8(call), owner, locks));
    }

    private static ByteWriter write(ByteWriter out, long owner, List<Lock> locks) {
        out.u64(owner).varint(locks.size());
        locks.forEach(lock -> out.varint(lock.mount()).u64(lock.inode()).varint(MODES.indexOf(lock.mode())));
        return out;
    }

    private ByteReader send(ByteWriter request) {
        return new ByteReader(leader.apply(request.finish()));
    }

    private static void write(ByteWriter out, List<Long> numbers) {
        out.varint(numbers.size());
        numbers.forEach(out::u64);
    }

    private static List<Lock> locks(ByteReader in) {
        return list(in, _ -> new Lock(in.varint(), in.u64(), code(in, MODES)));
    }

    private static <T> T code(ByteReader in, List<T> values) {
        return values.get(in.varint(values.size() - 1));
    }

    static <T> List<T> list(ByteReader in, Function<ByteReader, T> element) {
        List<T> values = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            values.add(element.apply(in));
        }
        return values;
    }
}
