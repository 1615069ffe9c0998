package io.nokv.hadoop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.RecordingNamespace;
import io.nokv.fsmeta.grpc.Served;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a job survives the same rejections as a gateway. */
@Tag(Tier.SYSTEM)
class BusyServerTest {
    @Test
    void aListingIsRetriedWhileTheServerIsOverloaded() throws IOException {
        RecordingNamespace namespace = new RecordingNamespace();
        namespace.answer(_ -> {
            if (namespace.calls.size() <= 3) {
                throw new NamespaceException(Reason.OVERLOADED, "too many requests");
            }
            return List.of();
        });
        try (Served served = new Served(namespace);
                FileSystem files = FileSystem.newInstance(URI.create("nokv://127.0.0.1:" + served.server.port()),
                        new Configuration(false))) {
            assertEquals(0, files.listStatus(new Path("/")).length);
            assertEquals(4, namespace.calls.size());
        }
    }
}
