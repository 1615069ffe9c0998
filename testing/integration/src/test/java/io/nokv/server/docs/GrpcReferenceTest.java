package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.nokv.fsmeta.grpc.GrpcServerOptions;
import io.nokv.proto.fsmeta.v1.FsmetaProto;
import io.nokv.proto.fsmeta.v1.PipelineCall;
import java.lang.reflect.RecordComponent;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The calls of a pipeline against the service definition, and {@code docs/reference/limits.md} against the server's options. */
class GrpcReferenceTest {
    /** The item in the table of limits for each field of {@link GrpcServerOptions}. */
    private static final Map<String, String> LIMIT_ITEMS = Map.ofEntries(
            Map.entry("host", "Listen address"),
            Map.entry("port", "Port"),
            Map.entry("maxRequestBytes", "Bytes of a request"),
            Map.entry("maxResponseBytes", "Bytes of a response"),
            Map.entry("maxMetadataBytes", "Bytes of a call's headers"),
            Map.entry("maxCallsPerConnection", "Concurrent calls per connection"),
            Map.entry("maxRequestsInFlight", "Requests per server"),
            Map.entry("maxLargeRequestsBytes", "Bytes of waiting requests"),
            Map.entry("maxAnswersBytes", "Bytes of large unread responses"),
            Map.entry("maxPipelineCallsInFlight", "Calls in flight per pipeline"),
            Map.entry("maxPageBytes", "Bytes of a page or batch"),
            Map.entry("maxWatches", "Watches per server"),
            Map.entry("handshakeTimeoutMillis", "Time for a handshake"),
            Map.entry("minKeepAliveMillis", "Time between a client's pings"),
            Map.entry("keepAliveMillis", "Idle time before the server pings"),
            Map.entry("maxConnectionIdleMillis", "Lifetime of a connection without calls"),
            Map.entry("maxConnectionAgeMillis", "Lifetime of any connection"));

    private final ServiceDescriptor service = FsmetaProto.getDescriptor().findServiceByName("FSMetadata");

    @Test
    void aPipelineTakesEveryCallThatIsNoStream() {
        long unary = service.getMethods().stream().filter(m -> !m.isServerStreaming() && !m.isClientStreaming())
                .count();
        assertEquals(unary, PipelineCall.getDescriptor().getOneofs().getFirst().getFieldCount());
    }

    @Test
    void everyLimitOfTheServerIsListedWithItsDefault() throws ReflectiveOperationException {
        Set<String> expected = new TreeSet<>();
        for (RecordComponent option : GrpcServerOptions.class.getRecordComponents()) {
            expected.add(LIMIT_ITEMS.getOrDefault(option.getName(), option.getName()) + " = "
                    + option.getAccessor().invoke(GrpcServerOptions.defaults()));
        }
        Set<String> described = new TreeSet<>();
        Page.of("docs/reference/limits.md").map(0, 1, "item", "default", "notes")
                .forEach((option, value) -> described.add(option + " = " + value.replace(",", "")));
        assertEquals(expected, described);
    }
}
