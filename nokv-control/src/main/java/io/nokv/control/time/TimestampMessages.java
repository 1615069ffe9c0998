package io.nokv.control.time;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.NokvException;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Rpc;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The call from a {@link TimestampClient} to the {@link TimestampService}. */
final class TimestampMessages {
    /**
     * @param known the marks up to this version need not be sent
     * @param present whether the version must be new; otherwise the root writes nothing for it
     * @param spare how many start timestamps the node would like
     * @param plain how many timestamps the commits take that announce nothing
     * @param announcing the other commits, which the root checks itself
     * @param wantsPosition whether the node would read its own replica of the root
     */
    record Request(Timestamp known, boolean present, int spare, int plain, List<Stamp.Request> announcing,
            boolean wantsPosition) {}

    /** The timestamps from {@code last - count + 1} to {@code last}. */
    record Run(long last, int count) {
        static final Run NONE = new Run(0, 0);
    }

    /**
     * @param version a read version; it is below the runs
     * @param through no timestamp above has been issued; {@code marks} are complete up to here
     * @param refusal why the commits got no timestamps, as when the root's disks are full
     * @param lifetimeMillis the time by which rows expire
     */
    record Answer(Timestamp version, Run spare, Run plain, List<Stamp> announcing, @Nullable NokvException refusal,
            Timestamp through, Timestamp floor, Map<Long, Timestamp> marks, long lifetimeMillis) {}

    /** @param position see {@link RootPositions#describe}; null unless the request wants it */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Response(Answer answer, byte @Nullable [] position) {}

    private static final Codec<Run> RUN = new Codec<>((out, run) -> out.varint(run.last).varint(run.count),
            in -> new Run(in.varint(), in.varint(Integer.MAX_VALUE)));
    private static final Codec<NokvException> FAILURE = new Codec<>(Rpc::writeFailure, Rpc::readFailure);
    private static final Codec<List<Stamp.Request>> REQUESTS = new Codec<Stamp.Request>(
            (out, one) -> one.topics().write(out.varint(one.places())),
            in -> new Stamp.Request(in.varint(Integer.MAX_VALUE), Topics.read(in))).list();
    private static final Codec<List<Stamp>> STAMPS = new Codec<Stamp>((out, stamp) -> {
        switch (stamp) {
            case Stamp.Issued(Timestamp commitTs) -> out.u8(0).u64(commitTs.value());
            case Stamp.Outdated(long topic) -> out.u8(1).u64(topic);
        }
    }, in -> in.u8() == 0 ? new Stamp.Issued(new Timestamp(in.u64())) : new Stamp.Outdated(in.u64())).list();

    static final Call<Request, Response> CALL = new Call<>(2, "timestamps",
            new Codec<>(TimestampMessages::write, TimestampMessages::readRequest),
            new Codec<>(TimestampMessages::write,
                    in -> new Response(readAnswer(in), in.remaining() > 0 ? in.bytes() : null)));

    private TimestampMessages() {}

    private static void write(ByteWriter out, Request request) {
        out.u64(request.known.value()).u8(request.present ? 1 : 0).varint(request.spare).varint(request.plain);
        REQUESTS.write(out, request.announcing);
        if (request.wantsPosition) {
            out.u8(1);
        }
    }

    private static Request readRequest(ByteReader in) {
        return new Request(new Timestamp(in.u64()), in.u8() != 0, in.varint(Integer.MAX_VALUE),
                in.varint(Integer.MAX_VALUE), REQUESTS.read(in), in.remaining() > 0 && in.u8() != 0);
    }

    private static void write(ByteWriter out, Response response) {
        write(out, response.answer);
        if (response.position != null) {
            out.bytes(response.position);
        }
    }

    private static void write(ByteWriter out, Answer answer) {
        out.u64(answer.version.value());
        RUN.write(out, answer.spare);
        RUN.write(out, answer.plain);
        STAMPS.write(out, answer.announcing);
        FAILURE.writeNullable(out, answer.refusal);
        out.u64(answer.through.value()).u64(answer.floor.value()).varint(answer.marks.size());
        answer.marks.forEach((topic, version) -> out.u64(topic).u64(version.value()));
        out.u64(answer.lifetimeMillis);
    }

    private static Answer readAnswer(ByteReader in) {
        return new Answer(new Timestamp(in.u64()), RUN.read(in), RUN.read(in), STAMPS.read(in),
                FAILURE.readNullable(in),
                new Timestamp(in.u64()), new Timestamp(in.u64()), readMarks(in), in.u64());
    }

    private static Map<Long, Timestamp> readMarks(ByteReader in) {
        Map<Long, Timestamp> marks = new TreeMap<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            marks.put(in.u64(), new Timestamp(in.u64()));
        }
        return marks;
    }
}
