package io.nokv.server.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.proto.cluster.v1.ListRegionsResponse;
import io.nokv.proto.cluster.v1.Node;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClusterStatusTest {
    @Test
    void eachRowNamesTheMachineOfItsNode() {
        Map<Long, Node> nodes = new TreeMap<>();
        nodes.put(1L, Node.newBuilder().setId(1).setJdbcAddress("0.0.0.0:8765").setGrpcAddress("0.0.0.0:8090")
                .setHttpAddress("0.0.0.0:9101").setReplicaJdbcAddress("0.0.0.0:35103").build());
        nodes.put(2L, null);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        ClusterStatus.print(new PrintStream(bytes, true, UTF_8), nodes,
                Map.of(1L, "one.invalid:7300", 2L, "two.invalid:7300"), nodes.keySet(),
                ListRegionsResponse.getDefaultInstance(), List.of(), false);
        String printed = bytes.toString(UTF_8);
        assertFalse(printed.contains("0.0.0.0"), printed);
        assertTrue(printed.contains("one.invalid:8765") && printed.contains("two.invalid:7300"), printed);
    }
}
