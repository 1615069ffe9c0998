package io.nokv.fsmeta.grpc.wire;

import io.grpc.Metadata;
import io.nokv.fsmeta.api.Actor;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.proto.fsmeta.v1.CallerIdentity;
import io.nokv.proto.fsmeta.v1.PipelineCall;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@link CallContext} on its way: in each call of a pipeline, and in the headers of a call of its own. */
public final class WireContext {
    private static final Metadata.Key<String> ASYNC_LEADER = Metadata.Key.of("nokv-async-leader",
            Metadata.ASCII_STRING_MARSHALLER);

    /** {@code UID GID UMASK GROUP...}, decimal numbers. */
    private static final Metadata.Key<String> IDENTITY = Metadata.Key.of("nokv-identity",
            Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> MAX_STALENESS = Metadata.Key.of("nokv-max-staleness-ms",
            Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> ERA = Metadata.Key.of("nokv-era", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> PRINCIPAL = Metadata.Key.of("nokv-principal",
            Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> RETRY = Metadata.Key.of("nokv-retry", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<byte[]> ON_BEHALF_OF = Metadata.Key.of("nokv-on-behalf-of-bin",
            Metadata.BINARY_BYTE_MARSHALLER);

    private static final Metadata.Key<String> LEASE_HOLDER = Metadata.Key.of("nokv-lease-holder",
            Metadata.ASCII_STRING_MARSHALLER);

    private WireContext() {}

    public static CallContext of(PipelineCall call) {
        if (call.getAsyncLeader() == 0 && !call.hasIdentity() && call.getMaxStalenessMs() == 0 && call.getEra() == 0
                && call.getPrincipal().isEmpty() && !call.getRetry() && call.getOnBehalfOf().isEmpty()
                && call.getLeaseHolder() == 0) {
            return CallContext.PLAIN;
        }
        CallerIdentity who = call.getIdentity();
        return new CallContext(call.getAsyncLeader(), call.hasIdentity()
                ? new Identity(who.getUid(), who.getGid(), new HashSet<>(who.getGroupsList()), who.getUmask())
                : null, call.getMaxStalenessMs(), call.getEra(), actor(call.getPrincipal()), null, call.getRetry(),
                call.getOnBehalfOf(), call.getLeaseHolder());
    }

    private static Actor actor(String principal) {
        return principal == null || principal.isEmpty() ? null : new Actor.Unresolved(principal);
    }

    public static PipelineCall put(CallContext context, PipelineCall call) {
        if (context.equals(CallContext.PLAIN)) {
            return call;
        }
        PipelineCall.Builder out = call.toBuilder().setAsyncLeader(context.asyncLeader()).setEra(context.era())
                .setMaxStalenessMs(context.maxStalenessMillis()).setRetry(context.isRetry())
                .setOnBehalfOf(context.onBehalfOf()).setLeaseHolder(context.leaseHolder());
        Identity who = context.identity();
        if (who != null) {
            out.setIdentity(CallerIdentity.newBuilder().setUid(who.uid()).setGid(who.gid()).setUmask(who.umask())
                    .addAllGroups(who.groups()));
        }
        if (context.responseLimit() != null) {
            out.setMaxResponseBytes(context.responseLimit().maxBytes());
        }
        if (context.actor() != null) {
            out.setPrincipal(context.actor().principal());
        }
        return out.build();
    }

    /** INVALID_ARGUMENT. */
    public static CallContext of(Metadata headers) {
        long leader = read(headers, ASYNC_LEADER, Long::valueOf, 0L, "a number");
        Identity who = read(headers, IDENTITY, WireContext::identity, null, "at least three numbers");
        long staleness = read(headers, MAX_STALENESS, Long::valueOf, 0L, "a number");
        byte[] onBehalfOf = headers.get(ON_BEHALF_OF);
        return new CallContext(leader, who, staleness, read(headers, ERA, Long::valueOf, 0L, "a number"),
                actor(headers.get(PRINCIPAL)), null, read(headers, RETRY, Long::valueOf, 0L, "a number") != 0,
                onBehalfOf == null ? "" : new String(onBehalfOf, StandardCharsets.UTF_8),
                read(headers, LEASE_HOLDER, Long::valueOf, 0L, "a number"));
    }

    private static <T> T read(Metadata headers, Metadata.Key<String> key, Function<String, T> parser, T absent,
            String form) {
        String text = headers.get(key);
        try {
            return text == null ? absent : parser.apply(text);
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "request metadata " + key.name() + " must be " + form + ", not " + text);
        }
    }

    private static Identity identity(String text) {
        List<Integer> numbers = Stream.of(text.strip().split(" +")).map(Integer::parseUnsignedInt).toList();
        return new Identity(numbers.get(0), numbers.get(1), new HashSet<>(numbers.subList(3, numbers.size())),
                numbers.get(2));
    }

    public static void put(CallContext context, Metadata headers) {
        if (context.maxStalenessMillis() != 0) {
            headers.put(MAX_STALENESS, Long.toString(context.maxStalenessMillis()));
        }
        if (context.responseLimit() != null) {
            headers.put(WireResponseLimit.HEADER, Integer.toString(context.responseLimit().maxBytes()));
        }
        if (context.actor() != null) {
            headers.put(PRINCIPAL, context.actor().principal());
        }
        if (!context.onBehalfOf().isEmpty()) {
            headers.put(ON_BEHALF_OF, context.onBehalfOf().getBytes(StandardCharsets.UTF_8));
        }
        if (context.leaseHolder() != 0) {
            headers.put(LEASE_HOLDER, Long.toString(context.leaseHolder()));
        }
        if (context.isRetry()) {
            headers.put(RETRY, "1");
        }
        if (context.era() != 0) {
            headers.put(ERA, Long.toString(context.era()));
        }
        if (context.asyncLeader() != 0) {
            headers.put(ASYNC_LEADER, Long.toString(context.asyncLeader()));
        }
        Identity who = context.identity();
        if (who != null) {
            headers.put(IDENTITY, Stream.concat(Stream.of(who.uid(), who.gid(), who.umask()), who.groups().stream())
                    .map(Integer::toUnsignedString).collect(Collectors.joining(" ")));
        }
    }
}
