package io.nokv.server.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.proto.fsmeta.v1.FSMetadataGrpc;
import io.nokv.proto.fsmeta.v1.TransactRequest;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.standalone.StandaloneServer;
import io.nokv.server.tls.Certificates;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The calls of each release's Java client return what they returned in that release. */
@Tag(Tier.SYSTEM)
class ReleasedCallsTest {
    @ParameterizedTest
    @MethodSource("io.nokv.server.releases.Release#all")
    void theRecordedCallsKeepTheirResults(Release release, @TempDir Path directory) throws IOException {
        try (StandaloneServer server = Endpoints.start(directory)) {
            assertEquals(List.of(), Transcript.missing(Release.lines(release.record(ClientCalls.FILE)),
                    ClientCalls.run(release.version(), server.grpcAddress())));
        }
    }

    /** The channel has the options of the Java client of release 0.2.0. Only its HTTP/2 settings, which TLS encrypts, identify it. */
    @Test
    void anEarlierJavaClientReceivesLargeResponsesOverTls(@TempDir Path directory) throws IOException {
        try (StandaloneServer server = StandaloneServer.start(directory.resolve("data"),
                NokvConfig.defaults().withPorts(null, 0, 0, 0).withTls(Certificates.of("server")))) {
            ManagedChannel channel = NettyChannelBuilder
                    .forTarget(server.grpcAddress(),
                            TlsChannelCredentials.newBuilder().trustManager(Certificates.file("ca.crt").toFile())
                                    .build())
                    .maxInboundMessageSize(128 << 20).maxInboundMetadataSize(16 << 10).build();
            try {
                FileName link = FileName.of("link");
                TransactRequest request = TransactRequest.newBuilder()
                        .addSteps(WireRequests.step(new Mutation.Create("default", Namespace.ROOT_INODE, link,
                                NewInode.symlink("t".repeat(4_000).getBytes(StandardCharsets.UTF_8)))))
                        .addAllSteps(Collections.nCopies(1_100,
                                WireRequests.step(new Query.Lookup("default", Namespace.ROOT_INODE, link))))
                        .build();
                assertEquals(1_101, FSMetadataGrpc.newBlockingStub(channel).transact(request).getResultsCount());
            } finally {
                channel.shutdownNow();
            }
        }
    }
}
